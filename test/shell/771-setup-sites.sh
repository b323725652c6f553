#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/two-sites.md, word for word: two sites with a quorum device and disk heartbeat, from the
# installed packages. That cluster then needs no person in any disaster: GFS2 goes on, an exclusive
# LV starts in the other site without force, and all heals. CM_FAULTS chooses among the disasters.
# long
# subjects: arrays heartbeat manual san setup systemd
# rig: bare --systemd --packages --san 3 --size 192M --mem 800M --script-time 3000
. "$RIG_SRC/test/shell/lib/sample.sh"
. "$RIG_SRC/test/shell/lib/setup.sh"
arrays=('' a b)		# by node; c is in the third location

# Node 3 is q3, the host of the quorum device, and so none of "all nodes".
ssh_up
on_all "sed -i 's/ n3\$/ q3/' /etc/hosts"
rig_live() {
	local n
	for n in 1 2; do ! node_lives $n || echo $n; done
}

is_healthy() {
	sleep 5
	on_all "mountpoint $fs_dir" && setup_doctor_is_content softdog && check_synced vg/data
}

guest_write() { # guest_write NODE
	guest_text="written by n$1 at $SECONDS s"
	on "$1" "echo $guest_text | dd of=/dev/vg/guest bs=4k conv=sync oflag=direct status=none"
}

# Nothing but the command that a manager of virtual machines would give.
guest_start() { # guest_start NODE
	on "$1" lvchange -aey vg/guest
	[ "$(on "$1" 'dd if=/dev/vg/guest bs=4k count=1 iflag=direct status=none | head -n 1')" = \
		"$guest_text" ] || die "the exclusive LV has lost a write"
	guest_write "$1"
	echo "[$SECONDS s] the exclusive LV runs on node $1"
}

guest_move() { # guest_move NODE
	on $((3 - $1)) lvchange -aln vg/guest
	guest_start "$1"
}

writers_begin() {
	local n
	for n in $(rig_live); do fs_write "$n"; done
	fs_goes_on "before $1"
}

# survives NODE WHAT: its writer goes on, and its slowest step is the pause.
survives() {
	local want=$(($(fs_steps "$1") + 10))
	wait_for 100 "steps of node $1 after $2" fs_has_steps "$1" $want
	echo -n "[$SECONDS s] pause when $2, "
	fs_stop "$1"
}

heals() {
	local begin=$SECONDS
	wait_for 100 "a healthy cluster after $1" is_healthy
	echo "[$SECONDS s] healed $((SECONDS - begin)) s after $1"
	fs_verify
	fs_seeds=()
	setup_gfs2_is_quiet
}

fault_site() { # fault_site NODE
	local other=$((3 - $1))
	guest_move "$1"
	writers_begin "site $1 dies"
	crash "$1"
	san_unplug "${arrays[$1]}" '1 2'
	san_kill "${arrays[$1]}"
	survives $other "site $1 dies"
	guest_start $other
	san_start "${arrays[$1]}"
	san_plug "${arrays[$1]}" '1 2'
	start "$1"
	heals "the return of site $1"
}
fault_east() { fault_site 1; }
fault_west() { fault_site 2; }

fault_hang() {
	guest_move 1
	writers_begin "an array hangs"
	san_freeze a
	survives 1 "an array hangs"
	survives 2 "an array hangs"
	guest_move 2
	san_thaw a
	heals "the end of the hang"
}

# The node of the other site is reset, and boots while the link is still down.
fault_split() {
	guest_move 2
	writers_begin "the storage link splits"
	san_unplug a 2
	san_unplug b 1
	wait_for 100 "the reset of node 2" node_gone 2
	start 2
	survives 1 "the storage link splits"
	guest_start 1
	wait_for 100 "the refusal on node 2" on 2 'sleep 5; systemctl is-active cmirror-active'
	san_plug a 2
	san_plug b 1
	heals "the return of the link"
}

# The nodes have given up their first iSCSI login when the arrays and the quorum device return.
fault_power() {
	local array n begin
	writers_begin "the power fails"
	crash 1 2 3
	for array in a b c; do san_kill $array; done
	for n in 1 2; do node_boot $n; done
	for n in 1 2; do node_wait $n; done
	wait_for 100 "the end of the first login" on_all 'sleep 5; systemctl is-failed open-iscsi'
	begin=$SECONDS
	for array in a b c; do san_start $array; done
	start 3
	wait_for 100 "GFS2 after the power failure" on_all "sleep 2; mountpoint $fs_dir"
	echo "[$SECONDS s] power failure: mounted $((SECONDS - begin)) s after the arrays"
	heals "the power failure"
	guest_start 1
}

setup_nodes cmirror-o2cb
for array in a b c; do RIG_SIZE=4M san_luns_add $array 2; done
setup_aliases a=east1 b=west1 a2=hb1 b2=hb2 c2=hb3
# A login is given up after 15 s, not after two minutes.
on_all 'modprobe softdog
	iscsiadm -m node -o update -n node.session.initial_login_retry_max -v 1'
typed_document "$RIG_SRC/doc/two-sites.md"
on 1 lvcreate -y -aey --setautoactivation n -L 16M -n guest vg
guest_write 1
heals setup
setup_changes_nothing 1

for n in 1 2 3; do keep_root $n; done
for fault in ${CM_FAULTS-$(printf '%s\n' east west hang split power | sample_kills)}; do
	echo "== [$SECONDS s] $fault"
	"fault_$fault"
done
guest_move 1
on_all umount $fs_dir
check_legs vg/data
