#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The demo with each client; and the shell tests, the long ones too, with the kernel module on every
# node, and on two of three. Those of one node are the same then; and the many commands of 5xx run
# with both clients in one cluster only, the packages (72x, 735) with one client in a cluster only.
# The tables of changes are in changes.sh.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
for client in stock module mixed; do
	all_one "demo, $client" "$top/scripts/demo" --client $client
done
all_one "demo on iSCSI" "$top/scripts/demo" --storage iscsi
CM_CLIENT=module all_shell module
CM_CLIENT=module S='5* 6[0-2]*' all_shell 'module, long' -l
CM_CLIENT=mixed S='1*' all_shell mixed
CM_CLIENT=mixed S='1* 6[0-2]* 72* 735' all_shell 'mixed, long' -l
all_finish
