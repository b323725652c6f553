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
 * Become the stock command, unless it has an unknown option and could harm one of our LVs: that is
 * refused with STOCK_INVALID.
 */
int unread_run(const struct opts *opts);

#endif
