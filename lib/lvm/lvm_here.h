/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm_here.h - a stock lvm command in this process, by liblvm2cmd.
 *
 * It leaves things behind in the process (memory, file descriptors, settings of its handle), so it
 * is for processes that end with their work. Why at all: the second run needs neither exec nor page
 * faults, and writers may be waiting for it. One thread: the library has one log function for the
 * process.
 */
#ifndef CM_MIRROR_LVM_HERE_H
#define CM_MIRROR_LVM_HERE_H

#include <stddef.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/lvm/lvm_said.h"

#define LVM_DISKS_BYTES 65536u	/* of the list of lvm_here_disks() */

/* Receives every message of a command, with its LVM2_LOG_* level. */
typedef void lvm_message_fn(int level, const char *text);
typedef int lvm_exec_fn(const char *const *word, size_t count, lvm_message_fn *message,
			struct cm_errmsg *err);

/*
 * Quotes and joins the name and the arguments of a command; free() the result. It is NULL without
 * memory, or if a word has both kinds of quotes, which is then in *@bad.
 */
char *lvm_here_line(const char *const *word, size_t count, const char **bad);
/*
 * Runs @line with our standard input, and returns lvm's exit code, or -ELIBACC if the library does
 * not start. A silent @primer runs first, and leaves its options to @line. @on_start is called
 * after the messages of the library's start. Both may be NULL.
 */
int lvm_here_call(const char *primer, const char *line, lvm_message_fn *message,
		  void (*on_start)(void));
/*
 * Runs a command, and answers its questions. Returns 0; -EINVAL for a word with both kinds of
 * quotes, or an argument that lvm does not take; -EIO; or -ENOMEM.
 */
lvm_exec_fn lvm_here_exec;

/*
 * Runs a command through @exec, and puts its first complaint in @err. @line: each line that it
 * prints, answers and complaints, in their order; NULL = nobody. @size: what it said of an LV's new
 * size, or zero; log/silent=1 in lvm.conf keeps that from @line only, and nothing can switch it
 * off. NULL = nobody.
 */
int lvm_here_run(lvm_exec_fn *exec, const char *const *word, size_t count,
		 void (*line)(void *ctx, const char *text), void *ctx, struct lvm_size *size,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * From now on commands of this process may read these disks only. @list: of pvlist_build(), copied;
 * "" = all that lvm.conf allows and, unless the command has a --config, that are not suspended.
 * A command's own --devices= takes precedence. With a list lvm refuses --devicesfile.
 */
void lvm_here_disks(const char *list);
/* That choice as an option for an lvm program, or NULL if none was made. */
const char *lvm_here_disks_option(void);

/* Pass every message of later commands to @fn, including debug messages. NULL ends that. */
void lvm_here_observe(void (*fn)(void *ctx, const char *text), void *ctx);

#endif
