/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/transaction.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/process.h"
#include "lib/locking/lvmlockd.h"
#include "lib/locking/vg_turns.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/lvm_config.h"
#include "lib/lvm/lvm_settings.h"
#include "lib/metadata/shadow_vg.h"

#define WORDS_MAX	(TRANSACTION_WORDS_MAX + 2)
#define LVMDBUSD_LOCK	"/var/lock/lvm/lvmdbusd"
#define LVMDBUSD	"com.redhat.lvmdbus1"

static struct {
	char vg[256], lock_args[128];
	int lock_fd;
	const struct vgtext_pvs *pvs;
	struct memory_file staged;
	bool may_have_committed;
} held = { .lock_fd = -1, .staged.fd = -1 };

int transaction_begin(const char *vg, const char *lock_args, unsigned int wait_s,
		      struct cm_errmsg *err)
{
	CM_ASSERT(!transaction_is_open());
	(void)snprintf(held.vg, sizeof(held.vg), "%s", vg);
	(void)snprintf(held.lock_args, sizeof(held.lock_args), "%s", lock_args);
	for (;;) {
		uint64_t asked_ms = cm_clock_ms();
		int fd, r = lvmlockd_vg_hold(vg, lock_args, LVMLOCKD_EX, wait_s, &fd, err);
		struct vg_turns turns;
		bool gives_way;

		if (r)
			return r;
		turns = vg_turns_read(vg);
		gives_way = vg_turns_grant(&turns, asked_ms, cm_clock_ms());
		vg_turns_write(vg, turns);
		if (!gives_way) {
			held.lock_fd = fd;
			return 0;
		}
		lvmlockd_vg_release(vg, lock_args, fd);
		(void)poll(NULL, 0, VG_TURNS_PAUSE_MS);
	}
}

bool transaction_is_open(void)
{
	return held.lock_fd >= 0;
}

void transaction_end(void)
{
	if (transaction_is_open()) {
		struct vg_turns turns = vg_turns_read(held.vg);

		turns.released_ms = cm_clock_ms();
		vg_turns_write(held.vg, turns);
		lvmlockd_vg_release(held.vg, held.lock_args, held.lock_fd);
	}
	held.lock_fd = -1;
	hung_devices_unpin();
}

void transaction_select(const char *vg, const struct vgtext_pvs *pvs)
{
	held.pvs = pvs;
	shadow_vg_select(vg, pvs);
}

/*
 * LVM takes the global lock before the VG lock, so a command that waits for us may hold it. Its
 * lock file cannot be skipped, and gets a folder of its own. LVM would also wait 25 s for lvmdbusd,
 * which in turn waits for the VG.
 */
static char *config_build(const char *given)
{
	char ours[sizeof(held.vg) + 64] = "global/notify_dbus=0", *merged, *option;

	if (transaction_is_open())
		(void)snprintf(ours, sizeof(ours),
			       "global/notify_dbus=0 global/locking_dir=/run/cmirror/lvm/%s",
			       held.vg);
	merged = lvm_settings_merge(given + strlen("--config="), ours);
	if (asprintf(&option, "--config=%s", merged) < 0)
		option = NULL;
	free(merged);
	return option;
}

int transaction_exec(const char *const *word, size_t count, lvm_message_fn *message,
		     struct cm_errmsg *err)
{
	const char *all[WORDS_MAX + 1] = { word[0], "--config=", "--lockopt=skiplv,skipvg,skipgl" };
	bool is_test = false;
	char *config;
	size_t n = 3;
	int r;

	for (size_t i = 1; i < count && n <= WORDS_MAX; i++) {
		all[strncmp(word[i], "--config=", 9) != 0 ? n++ : 1] = word[i];
		is_test |= !strcmp(word[i], "--test");
	}
	if (n > WORDS_MAX) {
		cm_err_set(err, "too many arguments: name the PVs by a tag");
		return -E2BIG;
	}
	cm_err_set(err, "out of memory");
	all[1] = config = config_build(all[1]);
	if (!config)
		return -ENOMEM;
	held.may_have_committed |= !is_test;
	r = shadow_vg_is_needed(held.pvs, all, n) ? shadow_vg_exec(all, n, message, err) :
						    lvm_here_exec(all, n, message, err);
	free(config);
	return r;
}

const char *transaction_stage(const char *vg, const char *text, struct cm_errmsg *err)
{
	static char words[sizeof(held.vg) + 128];

	if (held.staged.fd >= 0)
		(void)close(held.staged.fd);
	held.staged = memory_file_create(text);
	cm_err_set(err, "no memory for the new metadata of %s", vg);
	/* --force is for a VG with thin pools. */
	(void)snprintf(words, sizeof(words), "vgcfgrestore\t--force\t--file=%s\t%s",
		       held.staged.path, vg);
	return held.staged.fd < 0 ? NULL : words;
}

void transaction_notify(void)
{
	static const char *const argv[] = {
		"busctl", "call", "--auto-start=no", LVMDBUSD, "/com/redhat/lvmdbus1/Manager",
		(LVMDBUSD ".Manager"), "ExternalEvent", "s", "lvchange", NULL,
	};
	CONFIG_AUTO *config = NULL;
	struct cm_errmsg ignored;

	if (!held.may_have_committed || access(LVMDBUSD_LOCK, F_OK) ||
	    lvm_config_read(NULL, &config, &ignored))
		return;
	held.may_have_committed = false;
	if (dm_config_tree_find_bool(config, "global/notify_dbus", 1))
		(void)process_spawn("/usr/bin/busctl", (char *const *)argv,
				    (struct process){ PROCESS_FDS(PROCESS_SILENT) });
}
