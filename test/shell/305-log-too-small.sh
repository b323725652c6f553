#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One small extent cannot hold the log, so the log gets several.
# long
# subjects: commands log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"
on 1 'pvcreate -qq /dev/ubda /dev/ubdb /dev/ubdc
	vgcreate -qq --shared -s 64k small /dev/ubda /dev/ubdb /dev/ubdc'
on_all vgchange -q -q --lock-start small
on 1 lvcreate -qq -y -m1 -L 16M -n x small
check_active small/x "1 2"
[ "$(on 1 lvs -a --noheadings -o seg_size_pe small/x_mlog)" -gt 1 ] || die "the log has one extent"
on 1 lvremove -qq -y small/x
check_gone small/x
on 2 lvcreate -qq -y -m1 -L 16M --corelog -n x small
check_active small/x "1 2"
check_handover small
on 2 lvremove -qq -f small
