/* SPDX-License-Identifier: GPL-2.0-only */
/* The log of lvmlockd: lines as 2.03.16 and 2.03.31 have written them. */
#include <stdio.h>
#include <string.h>

#include "lib/locking/lvmlockd_log.h"
#include "test/lib/tap.h"

#define A "uoDWS9-aGhp-QtRw-zC7F-agKe-8TXE-07Wli5"
#define B "FYtMMY-Ysqa-Dvk5-MOOi-MheH-igrw-JfTy3x"

static char got[1024];

static void on_event(void *ctx, const struct lvmlockd_event *e)
{
	static const char *const kind[] = { "refused", "unlocked", "no stop", "restored" };
	size_t len = strlen(got);

	(void)ctx;
	(void)snprintf(got + len, sizeof(got) - len, "%lld %s %u %s %s/%.3s;", (long long)e->time_s,
		       e->command, e->pid, kind[e->kind], e->vg, e->lv_uuid);
}

static void check(const char *what, const char *log, const char *want)
{
	char text[2048];

	(void)snprintf(text, sizeof(text), "%s", log);
	got[0] = '\0';
	lvmlockd_log_read(text, on_event, NULL);
	IS_STR(got, want, "%s", what);
}

static void test_newer_formats(void)
{
	check("2.03.25, from its format strings",
	      "1 recv lvremove[9] cl 17 lock_ex lv \"vg\" flags 1\n"
	      "1 lvm_vg:" A " action lock ex\n"
	      "1 send lvremove[9] cl 17 lock_ex lv rv -11  \n"
	      "2 recv lvchange[10] cl 19 unlock lv \"vg\" flags 1\n"
	      "2 lvm_vg:" B " action lock un\n"
	      "2 send lvchange[10] cl 19 unlock lv rv 0  \n",
	      "1 lvremove 9 refused vg/uoD;2 lvchange 10 unlocked vg/FYt;");
	check("2.03.31",
	      "1 recv lvremove[9][17] lock_ex_vg vg=vg  opts=0\n"
	      "1 lvm_vg:VGLK action lock ex\n"
	      "1 send lvremove[9][17] lock_ex_vg result 0  \n"
	      "1 recv lvremove[9][17] lock_ex_lv vg=vg lv=data:" A " opts=1\n"
	      "1 lvm_vg:" A " action lock ex\n"
	      "1 send lvremove[9][17] lock_ex_lv result -11  \n"
	      "2 recv vgchange[10][18] stop_vg vg=vg  opts=0\n"
	      "2 send vgchange[10][18] stop_vg result -16  \n"
	      "3 recv lvchange[11][19] unlock_lv vg=vg lv=data:" A " opts=1\n"
	      "3 lvm_vg:" A " action lock un\n"
	      "3 send lvchange[11][19] unlock_lv result 0  \n"
	      "4 recv vgcfgrestore[12][21] lock_ex_gl   opts=0\n"
	      "4 lvm_global:GLLK action lock ex\n"
	      "4 send vgcfgrestore[12][21] lock_ex_gl result 0  \n"
	      "4 recv vgcfgrestore[12][21] update_vg vg=vg  opts=0\n"
	      "4 lvm_vg:VGLK action update iv\n"
	      "4 send vgcfgrestore[12][21] update_vg result -2  \n",
	      "1 lvremove 9 refused vg/uoD;2 vgchange 10 no stop vg/;"
	      "3 lvchange 11 unlocked vg/uoD;4 vgcfgrestore 12 restored vg/;");
}

int main(void)
{
	test_newer_formats();
	check("two at once, answered in the other order",
	      "1 recv lvchange[10] cl 20 lock lv \"vg\" mode ex flags 1\n"
	      "1 recv lvextend[11] cl 21 lock lv \"vg\" mode ex flags 0\n"
	      "1 S lvm_vg R VGLK action lock ex\n"
	      "1 S lvm_other R " B " action lock ex\n"
	      "1 S lvm_vg R " A " action lock ex\n"
	      "1 S lvm_vg R " B " action lock ex\n"
	      "2 send lvextend[11] cl 21 lock lv rv -17  SH_EXISTS,\n"
	      "3 send lvchange[10] cl 20 lock lv rv -11  \n",
	      "2 lvextend 11 refused vg/FYt;3 lvchange 10 refused vg/uoD;");
	check("a deactivation, a stop, a restore",
	      "1 recv lvchange[10] cl 28 lock lv \"vg\" mode un flags 1\n"
	      "1 S lvm_vg R " A " action lock un\n"
	      "1 send lvchange[10] cl 28 lock lv rv 0  \n"
	      "2 recv vgchange[11] cl 23 stop vg \"vg\" mode iv flags 0\n"
	      "2 send vgchange[11] cl 23 stop vg rv -16  \n"
	      "3 recv vgcfgrestore[12] cl 26 update vg \"vg\" mode iv flags 0\n"
	      "3 send vgcfgrestore[12] cl 26 update vg rv -2  ",
	      "1 lvchange 10 unlocked vg/uoD;2 vgchange 11 no stop vg/;"
	      "3 vgcfgrestore 12 restored vg/;");
	check("the ring begins anywhere; a lock that is granted, and a VG's that is busy",
	      "ode ex flags 1\n"
	      "1 send lvremove[9] cl 19 lock lv rv -11  \n"
	      "1 recv lvchange[10] cl 20 lock lv \"vg\" mode ex flags 1\n"
	      "1 S lvm_vg R " A " action lock ex\n"
	      "1 send lvchange[10] cl 20 lock lv rv 0  \n"
	      "1 recv lvs[11] cl 21 lock vg \"vg\" mode sh flags 0\n"
	      "1 send lvs[11] cl 21 lock vg rv -11  \n", "");
	return tap_done();
}
