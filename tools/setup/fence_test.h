/* SPDX-License-Identifier: GPL-2.0-only */
/* fence_test.h - proves fencing: a node stops answering, and the cluster has to reset it. */
#ifndef CM_SETUP_FENCE_TEST_H
#define CM_SETUP_FENCE_TEST_H

#include "tools/setup/layout.h"

/*
 * Returns NULL when @node is back with its file systems, or else a line with the failure. If this
 * is the node that runs the command, success ends the program.
 */
const char *fence_test(const struct layout *layout, const struct layout_node *node);
bool fence_test_is_own_node(const struct layout_node *node);

#endif
