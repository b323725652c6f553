/* SPDX-License-Identifier: GPL-2.0-only */
/* The log of lvmlockd. */
#include <stdlib.h>
#include <string.h>

#include "lib/locking/lvmlockd_log.h"
#include "test/fuzz/fuzz.h"

static void on_event(void *ctx, const struct lvmlockd_event *event)
{
	bool is_of_lv = event->kind == LVMLOCKD_LV_REFUSED || event->kind == LVMLOCKD_LV_UNLOCKED;

	(void)ctx;
	CM_ASSERT(*event->command && strlen(event->command) < sizeof(event->command));
	CM_ASSERT(*event->vg && strlen(event->vg) < sizeof(event->vg));
	CM_ASSERT(!is_of_lv || strlen(event->lv_uuid) == sizeof(event->lv_uuid) - 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_text(data, size);

	lvmlockd_log_read(text, on_event, NULL);
	free(text);
	return 0;
}
