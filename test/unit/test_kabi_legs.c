/* SPDX-License-Identifier: GPL-2.0-only */
/* The log arguments of format 2. */
#include <stdio.h>
#include <string.h>

#include "lib/format/kabi.h"
#include "test/lib/tap.h"

#define DISK "4096 clustered-disk 253:0 16 gen=2 "
#define LEGS "images=2 ids=0000000a,0000000b,ffffffff logs=253:1,-,253:2"

int main(void)
{
	static const struct {
		const char *line, *says;
	} bad[] = {
		{ DISK "images=1 ids=a,b logs=-,1:1", "\"images=1\"" },
		{ DISK "images=9 ids=a,b logs=-,1:1", "\"images=9\"" },
		{ DISK LEGS " images=2", "must appear once" },
		{ DISK "images=2 ids=a,a logs=-,1:1", "\"ids=a,a\"" },
		{ DISK "images=2 ids=a,0 logs=-,1:1", "\"ids=a,0\"" },
		{ DISK "images=2 ids=a,b, logs=-,1:1", "\"ids=a,b,\"" },
		{ DISK "images=2 ids=a,100000000 logs=-,1:1", "\"ids=" },
		{ DISK "images=2 ids=1,2,3,4,5,6,7,8,9,a logs=1:1", "\"ids=" },
		{ DISK "images=2 ids=a,b logs=1:1,1:1", "\"logs=1:1,1:1\"" },
		{ DISK "images=2 ids=a,b logs=-,-", "the copies of a disk log" },
		{ DISK "images=2 ids=a,b logs=1:1x", "\"logs=1:1x\"" },
		{ DISK "images=2 ids=a,b logs=-,-,1:1", "the same legs" },
		{ DISK "images=2 ids=a,b,c logs=1:1", "the same legs" },
		{ DISK "layout=1,0,0", "the same legs" },
		{ DISK LEGS " layout=2,0,0", "\"layout=2,0,0\"" },
		{ DISK LEGS " layout=3,0,1", "\"layout=3,0,1\"" },
		{ DISK LEGS " layout=7,0,0", "more legs" },
		{ "4096 clustered-disk 253:0 16 gen=1 " LEGS, "gen=2" },
		{ "4096 clustered-core 16 gen=2 " LEGS, "no device for a core log" },
	};
	char text[KABI_LEGS_BYTES];
	struct kabi_ctr ctr, other;
	struct cm_errmsg err;

	IS_INT(kabi_ctr_parse(DISK LEGS " layout=3,1,1", &ctr, &err), 0, "all four arguments");
	OK(ctr.legs.set.count == 3 && ctr.legs.set.images == 3 && ctr.legs.set.logs == 5, "masks");
	IS_U64(kabi_legs_print(&ctr.legs, text), 4, "printed words");
	IS_STR(text, LEGS " layout=3,1,1", "printed as parsed");
	IS_INT(kabi_ctr_parse(DISK LEGS, &other, &err), 0, "without a layout");
	OK(kabi_ctr_same_shape(&ctr, &other), "another layout is the same log");
	other.legs.log[2].minor++;
	OK(!kabi_ctr_same_shape(&ctr, &other), "another log copy is not");
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		OK(kabi_ctr_parse(bad[i].line, &ctr, &err) == CM_E_KABI_ARGS &&
		   strstr(err.text, bad[i].says), "refused: %s", bad[i].line);
	return tap_done();
}
