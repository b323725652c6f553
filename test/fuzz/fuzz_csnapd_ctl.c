/* SPDX-License-Identifier: GPL-2.0-only */
/* csnapd's attach request and record, and the lines of its status. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "daemons/csnapd/attach_record.h"

static void check_record(char *text)
{
	char line[CTL_REQ_MAX];
	struct attach_record record;
	struct csnapd_store again;
	struct ctl_req req;

	if (attach_record_parse(text, &record, NULL))
		return;
	CM_ASSERT(strcspn(record.store.id, "/. ") == CSNAPD_ID_CHARS);
	CM_ASSERT(!csnapd_store_encode(&record.store, line, sizeof(line)));
	CM_ASSERT(!ctl_req_parse(line, &req, NULL) && !csnapd_store_decode(&req, &again, NULL));
	CM_ASSERT(!memcmp(&again, &record.store, sizeof(again)));
}

static void decode_again(void *ctx, const char *key, const char *value)
{
	CM_ASSERT(!csnapd_status_decode(ctx, key, value));
}

static void check_status(char *text)
{
	struct csnapd_status status = { .port = 0 }, again = { .port = 0 };
	char *value;

	while ((value = strsep(&text, "\n"))) {
		const char *key = strsep(&value, "=");

		if (value && csnapd_status_decode(&status, key, value))
			return;
	}
	CM_ASSERT(status.member_count <= CSNAPD_MEMBERS_MAX);
	CM_ASSERT(strlen(status.store.id) <= CSNAPD_ID_CHARS);
	csnapd_status_encode(&status, decode_again, &again);
	CM_ASSERT(again.member_count == status.member_count && again.cause == status.cause &&
		  again.used_chunks == status.used_chunks);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = calloc(2, size + 1);

	CM_ASSERT(text);
	if (size) {
		check_record(memcpy(text, data, size));
		check_status(memcpy(text + size + 1, data, size));
	}
	free(text);
	return 0;
}
