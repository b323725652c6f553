/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_unread.h - a command line that opts_parse() does not understand. It is stock lvm's, which
 * has words for a typing error; but an option may also be one of a newer lvm, and then stock lvm
 * would do what it says, to a mirror that other nodes write.
 */
#ifndef CMLVM_UNREAD_H
#define CMLVM_UNREAD_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/*
 * Become the stock command argv[0], unless @argv holds an option that is not in @defs and names a
 * mirror that is active in shared mode: that is refused in one line, with STOCK_INVALID. @argv is
 * as typed (opts_parse() changes the one it gets). Returns the exit status, or does not return.
 */
int unread_run(const struct opt_def *defs, int argc, char **argv);

#endif
