#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every LVM command that writes metadata, aimed at a mirror, its sub-LVs, its PVs and its VG. The
# mirror is open on node 1 and inactive on node 2. 235-stock-commands.sh has several active nodes.
# long
# subjects: commands metadata pvmove snapshots
# rig: pair --disks 5 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/guard.sh"

# Columns: CMD on node 1, lvm CMD on node 1, CMD on node 2, lvm CMD on node 2.
#   R  fails, and the mirror is unchanged
#   G  the same, refused by cmlvm_guard.c
#   S  succeeds, and the mirror is unchanged
#   U  the mirror is unchanged; the exit status depends on the version of LVM
#   C  a supported change through clvmd, which the 5xx and 96x tests cover
#   A  cannot be refused: 321-metadata-mismatch.sh covers the alarm and the refused join, except
#      for vgimportclone, pvck and vgcreate
#   -  Debian has no such link
# After " ; " follows a command that undoes a success.
cat > "$RIG_DIR/commands" <<'END'
C R C R lvextend -l+1 vg/m
C R C R lvreduce -f -l-1 vg/m
C R C R lvresize -l+1 vg/m
C R C R lvrename vg m other
C R C R lvremove -f vg/m
C R C R lvconvert -y -m+1 vg/m
C R C R lvconvert -y -m0 vg/m
C R C R lvconvert -y --mirrorlog core vg/m
C R C R lvconvert -y --splitmirrors 1 -n other vg/m
R R R R lvconvert -y --type raid1 vg/m
R R R R lvconvert -y --type thin-pool vg/m
R R R R lvconvert -y --type writecache --cachevol m vg/plain
R R R R lvconvert -y --type snapshot vg/m vg/plain
S U S U lvconvert -y --repair vg/m
C R C R lvcreate -y -s -l1 -n other vg/m
C R C R lvchange -y --resync vg/m
C R C A lvchange -pr vg/m
R R R R lvchange -y -My --major 253 --minor 99 vg/m
S S S S lvchange --addtag t vg/m
R R R R lvextend -l+1 vg/m_mimage_0
R R R R lvreduce -f -l-1 vg/m_mimage_0
R R R R lvresize -l+1 vg/m_mlog
R R R R lvrename vg m_mimage_0 other
R R R R lvremove -f vg/m_mimage_1 vg/m_mlog
R R R R lvconvert -y --type mirror -m1 vg/m_mlog
R R R R lvconvert -y --type mirror -m1 vg/m_mimage_0
R R R R lvconvert -y --type thin-pool vg/m_mimage_0
R R R R lvconvert -y --type writecache --cachevol m_mimage_0 vg/plain
R R R R lvconvert -y --type snapshot vg/plain vg/m_mimage_0
R R R R lvcreate -y -s -l1 -n other vg/m_mimage_0
R R R R lvchange -pr vg/m_mimage_0
R R R R lvchange -y --resync vg/m_mimage_0
C R C R pvmove /dev/ubda /dev/ubdd
C R C R pvmove -n m /dev/ubda /dev/ubdd
C R C A pvmove -n m_mimage_0 /dev/ubda /dev/ubdd
C R C A pvmove --atomic --name=vg/m_mlog /dev/ubdc:0-0 /dev/ubdd
G R G A pvchange -u /dev/ubda
G R G A pvchange --uuid --all
G R G A pvchange -u -S vg_name=vg
S S S S pvchange --addtag t /dev/ubda
S S S S pvchange -xn /dev/ubda ; pvchange -xy /dev/ubda
S S S S pvresize /dev/ubda
R R R R pvresize -y --setphysicalvolumesize 6m /dev/ubda
R R R R pvcreate -y /dev/ubda
G R G A pvcreate -ff -y /dev/ubda
G R G A pvremove -ff -y /dev/ubdc
G A G A pvck -y --repair -f /host/vg.txt /dev/ubda
G R G A vgcreate -ff -y other /dev/ubda
R R R R vgextend -ff -y second /dev/ubda
R R R R vgreduce vg /dev/ubda
S S S S vgreduce vg /dev/ubdd ; vgextend vg /dev/ubdd
S S S S vgreduce --removemissing --force vg
G R G A vgsplit vg second /dev/ubda /dev/ubdb /dev/ubdc
G R G A vgsplit -n m vg second
G R G R vgsplit -n plain vg second
R R R R vgmerge second vg
G R G A vgimportclone /dev/ubda /dev/ubdb /dev/ubdc /dev/ubdd
G R G A vgchange -u vg
G R G R vgchange -y --lock-type none vg
G A G A vgchange -y --locktype none --lockopt force vg
R R R R vgchange -y --systemid other vg
S S S S vgchange -s 2m vg ; vgchange -s 4m vg
S S S S vgchange --addtag t vg
S S S S vgck --updatemetadata vg
R A R A vgcfgrestore -y -f /host/vg.txt vg
U U U U vgrename vg other
R R R R vgexport vg
R R R R vgimport vg
- U - U vgimportdevices --devicesfile test.devices vg
R R R R vgremove -f vg
END

# try WANT NODE COMMAND UNDO
try() {
	local want=$1 node=$2 command=$3 undo=$4 said got=S
	[[ $want != [CA-] ]] || return 0
	said=$(on "$node" "$command < /dev/null 2>&1") || got=R
	[[ $said != *'in shared mode or on another node'* || $got = S ]] || got=G
	echo "$got: node $node: $command: ${said##*$'\n'}"
	[[ $got != S || -z $undo ]] || on "$node" "$undo" > /dev/null
	[[ $want = [U$got] ]] || wrong+=("node $node: $command: $got instead of $want")
}

on 1 'vgreduce vg /dev/ubde && vgcreate --shared second /dev/ubde'
on 2 vgchange --lockstart second
on 1 lvcreate -y -m1 --mirrorlog disk -L 8M -n m vg /dev/ubd{a,b,c}
on 1 lvcreate -an -Zn -L 8M -n plain vg /dev/ubdc
wait_sync vg/m
on 2 lvchange -aln vg/m
on 1 vgcfgbackup -f /host/vg.txt vg
on_all 'pgrep -x lvmpolld > /dev/null || lvmpolld'
put 1 before
bg_open 1 user '3<> /dev/vg/m' 'until rm /tmp/close 2> /dev/null; do sleep 2; done'
before=$(layout)
has ,.m_mlog., <<< "$before"
wrong=()
while read -ru 3 active active_lvm idle idle_lvm row; do
	IFS=';' read -r command undo <<< "$row"
	try "$active" 1 "$command" "$undo"
	[[ $command != vgremove* ]] || on 2 'lvchange -aly vg/m && lvchange -aln vg/m'
	try "$active_lvm" 1 "lvm.plain $command" "$undo"
	# On the only active node, these convert the lock to exclusive before they fail.
	[[ ! $command =~ ^(lvremove|vgremove|pvmove|lvcreate) ]] || on 1 lvchange -aly vg/m
	# A failed pvmove leaves its temporary devices behind. Nothing may still use them.
	[[ $command != pvmove* ]] ||
		on 1 "dmsetup ls | grep -o '^vg-pvmove\\S*' | sort |
			xargs -r dmsetup remove --retry"
	try "$idle" 2 "$command" "$undo"
	try "$idle_lvm" 2 "lvm.plain $command" "$undo"
	[ "$(layout)" = "$before" ] || die "$command: $(diff <(echo "$before") <(layout))"
done 3< "$RIG_DIR/commands"
echo "with that exclusive lock, stock lvm still cannot load a table"
for command in 'lvremove -f' 'lvextend -l+1' 'lvreduce -f -l-1' 'lvchange -y --resync'; do
	try R 1 "lvm.plain $command vg/m" ''
	[ "$(layout)" = "$before" ] || die "$command: $(diff <(echo "$before") <(layout))"
done
on 1 lvchange -aly vg/m
on 1 touch /tmp/close
bg_wait user 30
alarm_is_clear 1
check_text 1 before
check_legs vg/m 1

refusal='in shared mode or on another node'
echo "the check needs either clvmd or the lockspace"
on 2 vgchange --lockstop vg
check_refusal 2 "$refusal" pvremove -ff -y /dev/ubda
on 2 'vgchange --lockstart vg && pkill -KILL -o -x clvmd'
check_refusal 2 'clvmd (does not run|is not running)' pvmove -n m_mimage_0 /dev/ubda /dev/ubdd
check_refusal 2 "$refusal" vgreduce --removemissing --force --devices /dev/ubda,/dev/ubdc vg
on 2 clvmd

echo "a mirror that is active exclusively is protected too, and moves on its node"
on 1 lvchange -aey vg/m
check_refusal 2 "$refusal" pvremove -ff -y /dev/ubda
on 2 pvmove -i1 -n m_mimage_0 /dev/ubda /dev/ubdd
get_lv 1 vg/m_mimage_0 devices | has /dev/ubdd
on 2 'pvmove -i1 -n m_mimage_0 /dev/ubdd /dev/ubda && test ! -e /dev/vg/m'
check_text 1 before
echo "an inactive one may be changed"
on 1 lvchange -an vg/m
on 2 pvchange -u /dev/ubda
bg 2 prompt '{ until [ -e /tmp/answer ]; do sleep 0.2; done; echo n; } | pvremove -ff /dev/ubda'
wait_for 30 "the prompt" grep -q Really "$RIG_DIR/log/bg-prompt"
check_refusal 1 'lock|exclusive' lvchange -aly vg/m
on 2 touch /tmp/answer
fails bg_wait prompt 30
on 2 'rm /tmp/answer; pvmove -i1 -n m_mimage_0 /dev/ubda /dev/ubdd && lvchange -an vg/m'
on 1 lvchange -asy vg/m
check_text 2 before
on 2 vgchange --lockstop second
on 1 'vgremove second && vgextend vg /dev/ubde'
on_all 'pkill -x lvmpolld && rm -f /etc/lvm/devices/test.devices'
[ ${#wrong[@]} = 0 ] || die "$(printf '%s\n' "${wrong[@]}")"
