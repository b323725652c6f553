/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * What programs, daemons and other nodes tell cmirrorctl doctor: the answers of its sources in
 * their order, a NUL behind each, and last a dlm.conf. One that begins with 1 to 3 has failed.
 */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "tools/doctor/doctor_ask.h"
#include "tools/doctor/doctor_judge.h"

static void facts_read(struct facts *facts, const uint8_t **data, size_t *size)
{
	static const int statuses[] = { 0, 1, ASK_ABSENT, ASK_STUCK };

	for (size_t source = 0; source < SOURCE_COUNT; source++) {
		size_t len = *size ? strnlen((const char *)*data, *size) : 0;
		char *text = fuzz_text(*data, len);
		uint8_t first = (uint8_t)*text;

		CM_ASSERT(!facts_take(facts, source, statuses[first < 4 ? first : 0], text));
		free(text);
		len += len < *size;
		*data += len;
		*size -= len;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct facts facts = { .of = { { .state = FACT_STUCK } } };
	struct findings findings = { .count = 0 };
	struct reply devices = { .count = 0 };
	char *text;
	size_t len;
	FILE *in, *out = open_memstream(&text, &len);

	facts_read(&facts, &data, &size);
	CM_ASSERT(out && !doctor_judge(&facts, &findings));
	for (const struct finding *f = findings.at; f < findings.at + findings.count; f++) {
		CM_ASSERT(memchr(f->text, 0, FINDING_BYTES) && memchr(f->cure, 0, FINDING_BYTES));
		CM_ASSERT(!*f->cure == (f->verdict < VERDICT_WARNING));
	}
	findings_print(&(struct screen){ out, true, .columns = 50 }, &findings);
	findings_print_json(out, &findings);
	CM_ASSERT(!fflush(out));
	for (size_t i = 0; i < len; i++)
		CM_ASSERT(text[i] == '\n' || (text[i] >= ' ' && text[i] <= '~'));
	in = size ? fmemopen((void *)data, size, "r") : NULL;
	fence_devices_parse(in, &devices);
	reply_free(&devices);
	if (in)
		fclose(in);
	fclose(out);
	free(text);
	findings_free(&findings);
	facts_free(&facts);
	return 0;
}
