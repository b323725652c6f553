/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clvmd honors `vgchange --setpersist require`. No supported Debian release has an LVM with that
 * option, so a stub answers as LVM 2.03.39 does.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/metadata/work_lvm_checks.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "test/lib/tap.h"

static bool is_started;

bool work_vg_may_reduce(const char *words)
{
	(void)words;
	return false;
}

int work_vg_run(const struct work_command *command, struct cm_errmsg *err)
{
	OK(command->trial != NULL, "LVM runs in test mode");
	if (is_started)
		return 0;
	cm_err_set(err, "persistent reservation is not started.");
	return -EIO;
}

/* Checks a mirror whose VG has the additional metadata line @setting. */
static int check(const char *setting, struct cm_errmsg *err)
{
	static char saved[32768], text[sizeof(saved) + 256];
	static struct work w = { .vg = "v-g.1+x" };
	FILE *file = fopen(CM_TOP_SRCDIR "/test/unit/data/vg-legs.txt", "re");
	const char *at;
	int r;

	CM_ASSERT(file && fread(saved, 1, sizeof(saved) - 1, file) && !fclose(file));
	at = strstr(saved, "seqno");
	CM_ASSERT(at);
	(void)snprintf(text, sizeof(text), "%.*s%s\n%s", (int)(at - saved), saved, setting, at);
	CM_ASSERT(!mir_from_text(text, w.vg, "three", &w.mir, err));
	r = work_check_reservation(&w, err);
	mir_free(w.mir);
	return r;
}

int main(void)
{
	struct cm_errmsg err = { .text = "" };

	IS_INT(check("", &err), 0, "a VG without reservations");
	IS_INT(check("pr = [\"autostart\"]", &err), 0, "an optional reservation");
	IS_INT(check("pr = [\"require\", \"autostart\"]", &err), -EIO, "required, not started");
	OK(strstr(err.text, "vgchange --persist start v-g.1+x"), "the error names the remedy");
	is_started = true;
	IS_INT(check("pr = [\"require\"]", &err), 0, "required and started");
	return tap_done();
}
