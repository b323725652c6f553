#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes of a live mirror: each kind, with every victim in every phase.
. "$(dirname "$(realpath "$0")")/lib.sh"
all_shell 'every cell' '6[0-2]*'
all_finish
