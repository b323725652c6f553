#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes of a live mirror: each kind, with every victim in every phase. The kernel module runs on
# two of three nodes, so that either client is the one that asks, and the one that dies.
. "$(dirname "$(realpath "$0")")/lib.sh"
CM_CLIENT=mixed all_shell mixed '6[0-2]*'
all_finish
