/* SPDX-License-Identifier: GPL-2.0-only */
/* Read policies from the metadata, and the text of /proc/cmirror. */
#include <stdlib.h>
#include <string.h>

#include "lib/activate/target.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

static void test_policy(void)
{
	char *plain = metadata_load("vg-three-mirrors.txt");
	char *text = metadata_replaced(plain, "device = \"/dev/ubda\"",
				       "tags = [\"ssd\", \"east\"]\ndevice = \"/dev/ubda\"");
	const char *tags[] = { READ_POLICY_TAG "23d7Wq-Cxdl-KekF-FFwg-RWMc-Vxsh-iUY6eR", NULL };
	struct cm_errmsg err;
	struct mir_seg both[2];
	struct mir *mir = NULL;
	int r = mir_from_text(text, "v-g", "m", &mir, &err);

	CM_ASSERT(!r);
	IS_INT(read_policy_of(mir, 0, "east"), READ_PREFERRED, "the leg on the tagged PV");
	IS_INT(read_policy_of(mir, 1, "east"), READ_NORMAL, "the other leg");
	IS_INT(read_policy_of(mir, 0, "eas"), READ_NORMAL, "part of a tag");
	IS_INT(read_policy_of(mir, 0, ""), READ_NORMAL, "no preference");
	both[0] = mir->leg[0].seg[0];
	both[1] = mir->leg[1].seg[0];
	mir->leg[1].seg = both;
	mir->leg[1].seg_count = 2;
	mir->tag = tags;
	IS_INT(read_policy_of(mir, 1, "east"), READ_NORMAL, "a leg that is only partly there");
	IS_INT(read_policy_of(mir, 0, "east"), READ_WRITEMOSTLY, "write-mostly comes first");
	mir_free(mir);
	free(text);
	free(plain);
}

static void test_status(void)
{
	char text[] = "253:4 leg=0 reads=99 bad=1+1\n253:4 leg=1\n253:4 leg=2\n"
		      "253:4 leg=0 policy=writemostly balanced=1 reads=7 later=1 word rewrites=2\n"
		      "253:4 leg=1 newly_slow=1 read_errors=3 bad=8589934592+8 bad=16+24\n"
		      "253:41 leg=0 reads=5\n";
	FILE *file = fmemopen(text, strlen(text), "r");
	struct target_status status;

	CM_ASSERT(file);
	target_status_parse(file, (struct mir_dev){ 253, 4 }, &status);
	(void)fclose(file);
	IS_U64(status.leg_count, 2, "the newer of two tables, and no other device");
	OK(status.is_balancing && status.leg[0].policy == READ_WRITEMOSTLY, "policy");
	OK(status.leg[0].reads == 7 && status.leg[0].rewrites == 2, "counts around unknown words");
	OK(!status.leg[0].is_newly_slow && status.leg[1].is_newly_slow, "newly slow");
	OK(!status.leg[0].bad_count && status.leg[1].bad_count == 2, "bad ranges");
	IS_U64(status.leg[1].bad[0].start_sect, 1ull << 33, "beyond 32 bits");
	IS_U64(status.leg[1].bad[1].len_sect, 24, "length");
}

int main(void)
{
	test_policy();
	test_status();
	return tap_done();
}
