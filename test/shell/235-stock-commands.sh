#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Stock commands by their full path, while all nodes write to the mirror: refused by a lock, or
# harmless. The two that ask for no lock are in 295.
# long
# subjects: commands snapshots
# rig: pair --disks 4 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"

locked='LV( is)? (already )?locked (by other host|with incompatible mode)'
busy='active logical volumes|must be inactive|must first be deactivated|with active LVs|in use'

refused() { stock_refused vg/data "$@"; }
lock_refuses() {
	refused "$locked" "$@"
	stock_noted 1 "vg/data: plain LVM $1\[[0-9]+\] was refused its lock"
}
harmless() { stock_harmless vg/data "$@"; }

# Where it is active, and where it is not: only then stock lvm might take it.
table() {
	lock_refuses lvremove -f vg/data
	lock_refuses lvconvert -y -m2 vg/data
	lock_refuses lvconvert -y -m0 vg/data
	lock_refuses lvconvert -y --mirrorlog core vg/data
	lock_refuses lvconvert -y --splitmirrors 1 -n part vg/data
	lock_refuses lvconvert -y --type raid1 vg/data
	lock_refuses lvrename vg data other
	lock_refuses lvextend -L+4M vg/data
	lock_refuses lvreduce -f -L-4M vg/data
	lock_refuses lvcreate -s -L4M -n snap vg/data
	lock_refuses lvchange -y --resync vg/data
	lock_refuses lvchange -aey vg/data
	lock_refuses vgremove -f vg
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
	check_refusal 1 "$locked" lvm.plain lvremove -f vg/data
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
stock_noted 1 'vg: plain LVM vgchange.* was not allowed to stop'
# Where any cluster file system is mounted, lvextend is content with the shared lock (hazard L13).
on 1 'mv /etc/mtab /etc/mtab.was; echo "/dev/vg/data /mnt gfs2 rw 0 0" > /etc/mtab' || :
refused 'Failed to suspend' lvextend -L+4M vg/data
has 'with a shared lock' <<< "$stock_said"
on 1 'rm /etc/mtab; mv /etc/mtab.was /etc/mtab' || :
refused "$busy" vgchange --locktype none vg
refused "$busy" vgreduce vg /dev/ubda
on_all pkill -TERM -x verify
writers_wait
writers_check 2 /dev/vg/data

# stock lvm may end it here: in order, and the other goes on
writers_start /dev/vg/data 20 1000 20 2
events_of() { on "$1" cmirrorctl status | sed -n '/^Recent/,$p'; }
events=$(events_of 2)
on 1 lvm.plain lvchange -an vg/data
wait_for 20 "the removal of the log copies" check_inactive vg/data 1
stock_noted 1 'vg/data: plain LVM lvchange.* has deactivated it here'
diff <(echo "$events") <(events_of 2) || die "node 2 has nothing to tell"
check_active vg/data 2
table
harmless vgchange --lockstop vg
on 1 vgchange --lockstart vg
on 1 lvchange -asy vg/data
check_active vg/data "1 2"
writers_wait 60 2
wait_sync vg/data
on 1 lvchange -an vg/data
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
check_legs vg/data 1
check_stock
