/* SPDX-License-Identifier: GPL-2.0-only */
/* The target's table line, status line and messages. */
#include "test/kmod/kt.h"

#include <stdlib.h>
#include <string.h>

#define STATES	"images=2 ids=a,b,c logs=-,-,$LOG "
#define LOG	"cmirror-disk 6 LVM-kt $KT_LOG 128 " STATES
#define LOG2	"cmirror-disk 6 LVM-kt $KT_LOG 128 ids=a,b "
#define CORE	"cmirror-core 5 LVM-kt 128 ids=a,b "
#define LEGS	"2 $KT_LEG0 0 $KT_LEG1 0 "
#define END	"1 handle_errors"

static const struct {
	const char *params, *error;
} bad[] = {
	{ "", "Log type must be" },
	{ "core 1 128 " LEGS END, "Log type must be" },
	{ "cmirror-disk 40 LVM-kt", "Invalid number of log arguments" },
	{ "cmirror-core 5 LVM-kt 100 images=2 ids=a,b logs=-,- " LEGS END, "Invalid log UUID or" },
	{ "cmirror-disk 6 LVM-kt /dev/none 128 " STATES LEGS END, "Cannot open the log device" },
	{ LOG "1 $KT_LEG0 0 " END, "Number of legs must be" },
	{ LOG "9 $KT_LEG0 0 " END, "Number of legs must be" },
	{ LOG "2 $KT_LEG0 0 $KT_LEG1", "Each leg needs a device and an offset" },
	{ LOG "2 $KT_LEG0 0 $KT_LEG1 -1 " END, "Invalid leg offset" },
	{ LOG "2 $KT_LEG0 0 /dev/none 0 " END, "Cannot open a leg" },
	{ LOG "2 $KT_LEG0 0 $KT_LEG1 18446744073709551608 " END, "Leg is shorter than the mirror" },
	{ LOG "2 $KT_LEG0 0 $KT_LEG0 8 " END, "Legs overlap" },
	{ LOG LEGS, "Features must be" },
	{ LOG LEGS "2 handle_errors keep_log", "Features must be" },
	{ "cmirror-disk 3 LVM-kt $KT_LOG 128 " LEGS END, "The table has no leg states" },
	{ "cmirror-core 4 LVM-kt 128 gen=1 legs=1f " LEGS END, "The table has no leg states" },
	{ LOG2 "images=2 gen=2 " LEGS END, "The table has no leg states" },
	{ CORE "images=2 gen=2 " LEGS END, "The table has no leg states" },
	{ CORE "images=2 logs=$LOG,- " LEGS END, "logs= of a core log takes only a dash" },
	{ CORE "images=2 logs=-,-,- " LEGS END, "logs= of a core log takes only a dash" },
	{ CORE "images=3 logs=-,-,- " LEGS END, "images= differs" },
	{ "cmirror-disk 7 LVM-kt $LOG 128 images=2 ids=a,b logs=$LOG layout=3,0,0 " LEGS END,
	  "layout= is only for" },
	{ LOG2 "images=9 logs=$LOG " LEGS END, "images= must be" },
	{ LOG2 "images=3 logs=$LOG " LEGS END, "images= differs" },
	{ LOG2 "images=2 logs=-,- " LEGS END, "logs= names no device" },
	{ LOG2 "images=2 logs=$LOG,-,- " LEGS END, "Invalid device number" },
	{ LOG2 "images=2 logs=$LOG,$LOG " LEGS END, "logs= names a device twice" },
	{ LOG2 "images=2 logs=$LOG,4096:0 " LEGS END, "Invalid device number" },
	{ LOG2 "images=2 logs=$LOG,4000:0 " LEGS END, "Cannot open the log device" },
	{ LOG2 "images=2 logs=$LOG,$LEG " LEGS END, "Log device is also a leg" },
	{ LOG2 "images=8 logs=-,-,-,-,-,-,-,-,$LOG,- " LEGS END, "logs= has too many" },
};

static void test_bad_lines(struct kt *kt)
{
	char number[KT_NUMBER_BYTES];

	kt_dev_number("LOG", number);
	setenv("LOG", number, 1);
	kt_dev_number("LEG1", number);
	setenv("LEG", number, 1);
	kt_asked_reset(kt);
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		IS_INT(kt_sh(kt, "! dmsetup load kt --table \"0 16384 cmirror %s\" && "
			     "dmesg | grep 'table: ' | tail -n 1 | grep 'cmirror: %s'",
			     bad[i].params, bad[i].error), 0, "refused: %s", bad[i].error);
	OK(!(kt->asked & CMIRROR_ASK_CTR), "the daemon has heard of none");
	IS_INT(kt_sh(kt, "dmsetup info kt | grep 'Tables present: *LIVE$'"), 0, "none is loaded");
	OK(kt_write(kt, 1, 1), "the mirror still runs");
}

static void test_messages(struct kt *kt)
{
	OK(kt_sh(kt, "dmsetup message kt 0 read_policy preferred") > 0, "too few policies");
	OK(kt_sh(kt, "dmsetup message kt 0 read_policy preferred far") > 0, "an unknown policy");
	OK(kt_sh(kt, "dmsetup message kt 0 policy normal normal") > 0, "an unknown message");
	IS_INT(kt_sh(kt, "[ $(grep -c policy=normal /proc/cmirror) = 2 ]"), 0, "nothing changes");
}

static void test_printed_lines(struct kt *kt)
{
	IS_INT(kt_sh(kt, "dmsetup table kt | grep -Ex \"0 16384 mirror cmirror-disk 6 LVM-kt $LOG "
		     "128 images=2 ids=a,b,c logs=-,-,$LOG 2 [0-9:]+ 0 $LEG 0 " END "\""), 0,
	       "the table line");
	IS_INT(kt_sh(kt, "dmsetup status kt | grep -Ex \"0 16384 mirror 2 [0-9:]+ $LEG 128/128 "
		     "1 AA 3 clustered-disk $LOG A\""), 0, "the status line");
	IS_INT(kt_reload(kt, true), 0, "a core log");
	IS_INT(kt_sh(kt, "dmsetup table kt | grep -Ex \"0 16384 mirror " KT_CORE_LOG
		     " 2 [0-9:]+ 0 $LEG 0 " END "\""), 0, "its table line");
	IS_INT(kt_sh(kt, "dmsetup status kt | grep ' 128/128 1 AA 1 clustered-core$'"), 0,
	       "its status line");
	kt_asked_reset(kt);
	OK(kt_sh(kt, "dmsetup table kt | dmsetup load kt") > 0, "dm-mirror refuses the line");
	OK(!(kt->asked & CMIRROR_ASK_CTR), "the daemon has not heard of it");
	IS_INT(kt_sh(kt, KT_TABLE " | dmsetup load kt"), 0, "the target takes it");
}

/* The mirror ends inside the last byte of the bitmap. */
static void test_sync_count(struct kt *kt)
{
	static const struct {
		uint8_t op, first, bytes, byte;
		int in_sync;
	} step[] = {
		{ CMIRROR_OP_SET, 64, 8, 0xf0, 96 }, { CMIRROR_OP_SET, 0, 16, 0x11, 72 },
		{ CMIRROR_OP_CLEAR, 0, 16, 0x81, 95 }, { CMIRROR_OP_LOAD, 0, 3, 0x03, 92 },
		{ CMIRROR_OP_LOAD, 0, 16, 0xff, 0 }, { CMIRROR_OP_CLEAR, 64, 8, 0xff, 61 },
	};
	uint8_t bits[KT_REGIONS / 8];

	IS_INT(kt_sh(kt, "dmsetup create kt --table \"0 16000 cmirror " KT_CORE_LOG " "
		     LEGS END "\""), 0, "a mirror of 125 regions");
	IS_INT(kt_sync_count(), 125, "is in sync");
	for (size_t i = 0; i < CM_ARRAY_COUNT(step); i++) {
		memset(bits, step[i].byte, sizeof(bits));
		IS_INT(kmc_oos(kt->kmc, kt->luid, step[i].op, step[i].first, bits, step[i].bytes),
		       0, "change %zu", i);
		IS_INT(kt_sync_count(), step[i].in_sync, "holds at once");
	}
	IS_INT(kt_remove(kt), 0, "remove");
}

static void test_three_legs(struct kt *kt)
{
	const uint8_t none[1] = { 0 };

	IS_INT(kt_sh(kt, "dmsetup create kt --table \"0 16376 cmirror cmirror-disk 6 LVM-kt "
		     "$KT_LOG 128 images=3 ids=a,b,c,d logs=-,-,-,$LOG "
		     "3 $KT_LEG0 0 $KT_LEG1 0 $KT_LEG1 16384 " END "\""), 0,
	       "three legs, an offset and a short last region");
	OK(kt_write(kt, 2, 0x32), "a write");
	IS_INT(kt_byte(kt_dev("LEG1"), KT_REGIONS + 2), 0x32, "reaches the third leg");
	kt_fill(kt_dev("LEG0"), 127, 'n');
	kt_fill(kt_dev("LEG1"), 127, 'o');
	kt_oos(kt, CMIRROR_OP_SET, 127);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, 1, 127, 128, none, 0), 0, "a claim of the last region");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(10000)), "is copied");
	IS_INT(kt_byte(kt_dev("LEG1"), 127), 'n', "to the second leg");
	IS_INT(kt_byte(kt_dev("LEG1"), KT_REGIONS + 127), 'n', "and the third");
	IS_INT(kt_sh(kt, "dd if=$KT_LEG1 iflag=direct skip=16376 count=1 | grep ^o"), 0,
	       "but not beyond the end");
	IS_INT(kt_remove(kt), 0, "remove");
}

int main(void)
{
	struct kt kt = { .kmc = NULL };

	kt_bind(&kt);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_bad_lines(&kt);
	test_messages(&kt);
	test_printed_lines(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	test_sync_count(&kt);
	test_three_legs(&kt);
	kt_unbind(&kt);
	return tap_done();
}
