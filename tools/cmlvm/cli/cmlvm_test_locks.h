/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_test_locks.h - let an LVM command run with --test in a shared VG.
 *
 * LVM refuses that, because it would still send its requests to lvmlockd: lvremove would free the
 * lock of a running LV, and vgremove would stop the lockspace, even with --lockopt. So the command
 * is connected to a stand-in that grants everything and does nothing.
 */
#ifndef CMLVM_TEST_LOCKS_H
#define CMLVM_TEST_LOCKS_H

#include "tools/cmlvm/cli/cmlvm_args.h"

/* LVM prints this only in test mode. Any other user of the stand-in must hold the locks. */
#define TEST_LOCKS_REFUSAL "Test mode is not yet supported with lock type dlm"

/*
 * Start the stand-in, and append to @words the command to run in place of @argv. It lasts until
 * test_locks_stop() or the end of this process, across exec. Returns false after a message.
 */
bool test_locks_start(char *const *argv, struct args *words);
void test_locks_stop(void);
/*
 * lvcreate takes no --lockopt for a mirror, but a liblvm2cmd handle keeps that of an earlier
 * command. Returns the command line to run before @command on the same handle, or NULL.
 */
const char *test_locks_primer(const char *command);

#endif
