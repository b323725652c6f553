#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Stock commands by their full path, while all nodes write to the mirror: refused by a lock, or
# harmless. The two that ask for no lock are in 295.
# long
# packaged kernel
# rig: --disks 4 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"

locked='LV( is)? (already )?locked (by other host|with incompatible mode)'
busy='active logical volumes|must be inactive|must first be deactivated|with active LVs|in use'

refused() { stock_refused vg/data "$@"; }
harmless() { stock_harmless vg/data "$@"; }

# Where it is active, and where it is not: only then stock lvm might take it.
table() {
	refused "$locked" lvremove -f vg/data
	refused "$locked" lvconvert -y -m2 vg/data
	refused "$locked" lvconvert -y -m0 vg/data
	refused "$locked" lvconvert -y --mirrorlog core vg/data
	refused "$locked" lvconvert -y --splitmirrors 1 -n part vg/data
	refused "$locked" lvconvert -y --type raid1 vg/data
	refused "$locked" lvrename vg data other
	refused "$locked" lvextend -L+4M vg/data
	refused "$locked" lvreduce -f -L-4M vg/data
	refused "$locked" lvcreate -s -L4M -n snap vg/data
	refused "$locked" lvchange -y --resync vg/data
	refused "$locked" lvchange -aey vg/data
	refused "$locked" vgremove -f vg
	harmless lvconvert -y --repair vg/data
	harmless lvchange --addtag some vg/data
	harmless lvchange --deltag some vg/data
	harmless lvchange --monitor y vg/data
	harmless lvchange --alloc cling vg/data
	harmless lvchange --alloc inherit vg/data
	harmless lvchange --poll y vg/data
	harmless vgmknodes vg
	harmless vgreduce --removemissing vg
	harmless vgrename vg other
	has -E "$busy" <<< "$stock_said"
	refused "$busy" vgexport vg
	refused . vgsplit -n data vg other
	check_refusal 1 "$locked" /usr/sbin/lvremove -f vg/data
	harmless "<<< 'lvremove -f vg/data' 2>&1; :"	# lvm's shell, as lvmdbusd has it
	has -E "$locked" <<< "$stock_said"
	check_refusal 1 'active in shared mode' vgcfgrestore -y vg
	harmless vgchange -aey vg
}

mirror data 24M
wait_sync vg/data
writers_start /dev/vg/data 1200 1000 20
table
refused "$busy" vgsplit -n data vg other
refused "$busy" vgchange --lockstop vg
refused "$busy" vgchange --locktype none vg
refused "$busy" vgreduce vg /dev/ubda
on_all pkill -TERM -x verify
writers_wait
writers_check 2 /dev/vg/data

# stock lvm may end it here: in order, and the others go on
writers_start /dev/vg/data 20 1000 20 "2 3"
on 1 lvm lvchange -an vg/data
check_inactive vg/data 1
check_active vg/data "2 3"
table
harmless vgchange --lockstop vg
on 1 vgchange --lockstart vg
on 1 lvchange -asy vg/data
check_active vg/data "1 2 3"
writers_wait 60 "2 3"
wait_sync vg/data
on 1 lvchange -an vg/data
on 1 lvchange -aey vg/data
check_legs vg/data 1
check_stock
