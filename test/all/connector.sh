#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What users can run without the kernel module: the demo, and the scripts of cmirror-test(8), with
# one cell of each table.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
for client in stock mixed; do
	all_one "demo, $client" "$top/scripts/demo" --client $client
done
mapfile -t scripts < <(sed '/^#/d; s/ /\n/g' "$top/debian/cmirror-tests.scripts")
CM_KILLS=1 CM_RIG_OPTIONS='--module none' all_shell 'without the module' "${scripts[@]}"
all_finish
