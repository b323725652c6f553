#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl doctor on a cluster that is well, on one with mistakes, and on one that is stuck: it
# names what was broken, ends, and leaves everybody alive whom it has asked.
# long
# subjects: health
# rig: trio --module 1,3
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
conf=/etc/cmirror/cmirror.conf

# Through a pipe: what it leaves behind must not keep that open.
examine() { # examine NODE STATUS [VARIABLE=VALUE]
	local status=0
	said=$(on "$1" "set -o pipefail; d=\$(command -v cmirrorctl); ${3-} \$d doctor | cat") ||
		status=$?
	echo "$said"
	[ $status = "$2" ] || die "exit status $status, not $2"
}
says() { # says VERDICT CHECK REGEX
	has -E "^$1 +$2 +.*$3" <<< "$said" || die "no line: $*"
}
comes_to() { on "$1" 'cmirrorctl doctor || :' | has -E "^$2 +$3 +.*$4"; }
# The rig itself has corosync without keys.
is_well() { # is_well NODE [CHECK...]: with a warning besides
	examine "$1" 0
	[ "$(awk '$1 ~ /^(notice|warning)$/ { print $2 }' <<< "$said" | xargs)" = \
		"$(echo corosync "${@:2}")" ] || die "other warnings than expected"
}
clvmd_stop() { on "$1" 'pkill -x clvmd; while pgrep -x clvmd > /dev/null; do sleep 0.1; done'; }

echo "== locks that are not started"
on 2 vgchange --lockstop vg
examine 2 0
says warning lvmlockd 'locks of VG vg are not started.*vgchange --lock-start'
on 2 vgchange --lockstart vg

echo "== all is well, and stays as it is"
mirror data 32M
wait_sync vg/data
is_well 2
says ok module 'as cmirror.conf says'
# udevd tidies its links when it has been idle for a while, and clvmd renews the view's caches.
files() {
	on 1 "udevadm settle
		find /etc /run /dev/mapper -path /run/udev/links -prune -o -printf '%p %T@\n'" |
		grep -vE '^/run/cmirror/inventory(/(probes|shared|records|settings|load)[^ ]*)? '
}
# Within 5 s of an activation, clvmd reads the metadata once through a temporary file.
is_settled() { before=$(files) && sleep 7 && [ "$before" = "$(files)" ]; }
wait_for 60 "clvmd to become idle" is_settled
before=$(files)
is_well 1
says ok quorum '3 of 3 votes'
says ok versions ' on n1, n2, n3$'
says ok module 'is loaded'
says ok mirrors '1 active here, in sync'
diff <(echo "$before") <(files) || die "it has changed these files"
is_well 2
on 1 'cmirrorctl doctor --json' | python3 -c '
import json, sys
answer = json.load(sys.stdin)
assert answer["verdict"] == "warning" and len(answer["findings"]) == 26, answer'
on 1 'script -qec "stty cols 80 rows 24; TERM=vt100 cmirrorctl doctor --color never" /dev/null' |
	tr -d '\r' | awk '{ print } length > 79 { exit 1 }' || die "a line is too long"

echo "== a setting that needs no restart"
on 1 "mkdir -p ${conf%/*}; echo 'scrub_percent = 5' > $conf"
is_well 1
on 1 rm $conf

echo "== mistakes in files"
on 1 "cp -a /etc/lvm/lvm.conf /etc/dlm/dlm.conf /etc/machine-id /tmp/
	sed -i 's/use_lvmlockd = 1/use_lvmlockd = 0/' /etc/lvm/lvm.conf
	printf 'device d fence_none password=secret\nconnect d node=1\n' > /etc/dlm/dlm.conf
	: > /etc/machine-id
	mkdir -p ${conf%/*}; echo 'repair_dealy = 5' > $conf
	mount -o remount,size=16M /run
	cat /dev/zero > /run/ballast 2> /dev/null || :"
examine 1 1 PATH=/usr/sbin:/usr/bin
on 1 "rm /run/ballast $conf; mount -o remount,size=50% /run
	cat /tmp/machine-id > /etc/machine-id
	cp /tmp/lvm.conf /etc/lvm/; cp /tmp/dlm.conf /etc/dlm/"
says problem lvm.conf 'use_lvmlockd is 0'
says problem fencing 'fence_none is not installed'
says problem fencing 'no fence device is connected to n2, n3'
says problem machine-id 'holds no id'
says warning cmirror.conf 'repair_dealy: unknown'
says problem run 'is full'
says warning commands 'not ours: /usr/sbin/lvcreate'
! has secret <<< "$said" || die "it tells a password"

echo "== what is wrong on another node"
clvmd_stop 3
wait_for 10 "the end of clvmd to be seen" comes_to 1 problem nodes 'n3: clvmd is not running'
examine 3 1
says problem clvmd 'is not running'
on 3 "cp /etc/machine-id /tmp/; echo $(on 2 cat /etc/machine-id) > /etc/machine-id
	mkdir -p ${conf%/*}; echo 'repair_delay = 7' > $conf; clvmd"
wait_for 10 "its report" comes_to 1 notice cmirror.conf 'repair_delay is 30 on n1, n2, and 7 on n3'
examine 1 0
says warning machine-id 'n[23] and n[23] have the same'
examine 3 0
! has 'has changed since' <<< "$said" || die "it asks for a needless restart"
on 3 "echo 'proxy_witness = 1' >> $conf"
examine 3 0
says warning cmirror.conf 'proxy_witness has changed since cmirrord read it'
clvmd_stop 3
on 3 "rm $conf; cat /tmp/machine-id > /etc/machine-id; clvmd"

echo "== an update without a restart, and what a command has left"
on 2 'cd /usr/local/sbin; cp -a clvmd clvmd.new; mv clvmd.new clvmd
	lvcreate -an -Zn -L 4M -n half --addtag cmirror_new vg'
examine 2 0
says warning clvmd 'was replaced'
says warning vgs 'vg/half is incomplete'
on 2 lvremove -y vg/half

echo "== what lies on a mirror"
on 1 "dmsetup create above --table '0 8192 linear /dev/vg/data 0'
	touch /etc/fstab; cp /etc/fstab /tmp/
	echo '/dev/mapper/above none swap sw 0 0' >> /etc/fstab
	echo '/dev/vg/data /srv xfs defaults 0 0' >> /etc/fstab
	udevadm settle; dmsetup suspend --noflush vg-data"
examine 1 1
on 1 'dmsetup resume vg-data; dmsetup remove --retry above; cp /tmp/fstab /etc/'
says warning mirrors 'suspended.*vg/data'
says problem mounts 'swap none is on vg/data'
says warning mounts '/srv on vg/data .* without _netdev'

echo "== a leg fails on another node"
table=$(part_table data_mimage_1)
on 3 "pkill -STOP -x 'clvmd|cm-worker'"	# they would restore the table of the leg at once
part_is 3 data_mimage_1 "0 $(part_sectors data_mimage_1) error"
bg 3 write dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct
wait_for 20 "the failure to be seen" comes_to 1 problem mirrors 'leg 1 .* n3 cannot reach it'
part_is 3 data_mimage_1 "$table"
on 3 "pkill -CONT -x 'clvmd|cm-worker'"
bg_wait write 60
wait_for 60 "the mirror to heal" comes_to 1 ok mirrors 'in sync'
on_all "cmirrorctl log | grep 'vg-data .*leg 1 has failed'"

echo "== daemons stand still, and a disk keeps lvm in the kernel"
# Not the monitor's jobs, which come and go.
daemons='echo $(pidof dlm_controld lvmlockd cmirrord; pgrep -x clvmd
	pgrep -o -f "^clvmd --worker monitor")'
pids=$(on 1 "$daemons")
# lvm looks at no device that is suspended, but it does at one above that.
on 1 "dmsetup create below --table '0 16384 zero'
	dmsetup create hung --table '0 16384 linear /dev/mapper/below 0'
	udevadm settle; dmsetup suspend below; kill -STOP $pids"
examine 1 1
on 1 "kill -CONT $pids"
for check in dlm lvmlockd cmirrord clvmd; do says problem $check 'is stopped.*kill -CONT'; done
says problem vgs 'no answer from a disk'
says problem mirrors 'active without cmirrord: vg/data'
says ok quorum '3 of 3'
on 1 'ps -C lvm -o stat=' | has '^D' || die "no lvm hangs: that was no test"
on 1 'dmsetup resume below; dmsetup remove --retry hung below'
is_well 1
[ "$(on 1 "$daemons")" = "$pids" ] || die "a daemon has not outlived the questions"

echo "== a node that cannot be fenced, and that has no quorum"
fence_mode hold
cut 3
wait_for 30 "the wait for fencing" comes_to 1 problem fencing 'n3 is not fenced yet'
examine 1 1
says warning quorum '2 of 3 votes.*absent: n3'
says problem dlm 'no lock is granted in .*lvm_vg.* wait for fencing'
says problem mirrors 'node-lost: n3 has left'
says ok vgs 'shared: vg'
examine 3 1
says problem quorum 'no quorum: 1 of 3 votes.*absent: n1, n2'
! has force-quorum <<< "$said" || die "it tells the minority to call the others dead"
before=$(fencings 3)
crash 3
fence_mode ok
wait_for 40 "fencing of node 3" fenced_since 3 "$before"
heal 3

echo "== nothing runs"
start 3
examine 3 1
for check in corosync dlm lvmlockd cmirrord clvmd; do says problem $check 'is not running'; done
cluster_up
vg_up
wait_sync vg/data
wait_for 60 "the mirror on node 3" comes_to 3 ok mirrors '1 active here'
is_well 3
