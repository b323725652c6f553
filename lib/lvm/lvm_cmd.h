/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm_cmd.h - stock lvm as a child process: metadata text and configuration.
 *
 * LVM_PATH is found at configure time, never by a PATH search. Blocks: for worker processes, not
 * for a main loop. vgcfgbackup takes the VG lock of lvmlockd in `sh` for a moment, and would wait
 * for ever for a process that holds it `ex` itself (tried); therefore nobody here holds a VG lock
 * while a text is read, or it says so.
 */
#ifndef CM_MIRROR_LVM_CMD_H
#define CM_MIRROR_LVM_CMD_H

#include <stdbool.h>
#include <stddef.h>

#include "base/assert.h"
#include "base/err.h"

#ifndef LVM_PATH
#define LVM_PATH "/usr/sbin/lvm"
#endif

/*
 * Run `lvm ARGS...` (@argv ends with NULL; argv[0] is "lvm") with stdin from /dev/null.
 *
 * @timeout_s  then the child is killed, and left behind if it hangs (timed_call.h)
 * @out        its stdout, NUL-terminated, free() it; NULL when not wanted
 *
 * Returns 0 when lvm exited with 0; -EIO with the cause from its stderr in @err when it did not;
 * -ETIMEDOUT; -ENOENT (no lvm at LVM_PATH); other negative errno.
 */
int lvm_cmd_run(char *const argv[], int timeout_s, char **out, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for the program @path: one of our own commands. What it writes to stderr comes behind
 * the rest in @out. */
int lvm_cmd_run_at(const char *path, char *const argv[], int timeout_s, char **out,
		   struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The metadata text of @vg_name, read by vgcfgbackup into a file of the folder @dir (0700, a tmpfs)
 * that is removed again. *text: free() it. Errors as above, -EFBIG, or those of reading the file.
 */
int lvm_cmd_vg_text(const char *dir, const char *vg_name, int timeout_s, char **text,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* The same without any lock, so that no other command ever waits for this one. */
int lvm_cmd_vg_text_unlocked(const char *dir, const char *vg_name, int timeout_s, char **text,
			     struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * The same with a NULL-terminated list of further @options. free() *@warnings, which is what lvm
 * has printed, unless it is left NULL. -ENOENT: lvm does not find the VG.
 */
#define LVM_CMD_OPTIONS_MAX 256u
int lvm_cmd_vg_scan(const char *dir, const char *vg_name, char *const *options, int timeout_s,
		    char **text, char **warnings, struct cm_errmsg *err) CM_MUST_CHECK;
/* The text by liblvm2cmd in this process (lvm_here.h), which is quicker when it is done again.
 * @has_lock: this process holds the VG lock. */
int lvm_here_vg_text(const char *dir, const char *vg_name, bool has_lock, char **text,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/* For a report that no lock or suspended device may block, nor lvm.conf reformat. */
#define LVM_READONLY_CONFIG(report_settings) \
	"devices { ignore_suspended_devices = 1 hints = \"none\" } " \
	"global { use_lvmlockd = 0 } " \
	"log { prefix = \" \" command_names = 0 report_command_log = 0 } " \
	"report { compact_output = 0 columns_as_rows = 0 prefixes = 0 " report_settings "}"

#endif
