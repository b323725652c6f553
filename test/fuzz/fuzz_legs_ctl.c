/* SPDX-License-Identifier: GPL-2.0-only */
/* The arguments of a pin request, and the leg status in cmirrord's replies. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>

#include "lib/daemon/legs_ctl.h"

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct legs_report *report = ctx;

	(void)legs_report_take(report, key, value);
	CM_ASSERT(report->status.set.count <= LEGS_MAX && report->status.pin <= CML_PIN_REFUSED);
	CM_ASSERT(report->status.layout.source < LEG_IMAGES_MAX);
	CM_ASSERT(report->status.states.live < leg_bit(LEGS_MAX));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct leg_set set = { .count = 3, .images = 3, .logs = 4, .id = { 1, 2, 3 } };
	char *request = fuzz_text(data, size), *reply = fuzz_text(data, size);
	struct legs_report report = { .write_errors = 0 };
	struct cm_errmsg err;
	struct ctl_req req;
	struct cml_pin pin;

	if (!ctl_req_parse(request, &req, &err) && !legs_pin_parse(&req, &set, &pin, &err))
		CM_ASSERT(pin.missing <= 7 && pin.force <= 2 && !(pin.force & pin.missing));
	fuzz_lines(reply, reply_line, &report);
	free(request);
	free(reply);
	return 0;
}
