#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl report has all nodes and none of their secrets, also while LVM hangs, a node is silent
# or quorum is lost. Completion knows the cluster's names, and does not wait for LVM either.
# long
# breaks its node
# subjects: health latency
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

top=$RIG_DIR/cmirror-report

# collect STATUS OPTION...: a report on node 1, unpacked.
collect() {
	local status=0
	rm -rf "$top" "$RIG_DIR/report.tar.gz"
	on 1 cmirrorctl report --output /host/report.tar.gz "${@:2}" || status=$?
	tar -C "$RIG_DIR" -xzf "$RIG_DIR/report.tar.gz"
	grep -v 'exit status 0' "$top"/*/INDEX
	[ $status = "$1" ] || die "report: status $status, not $1"
}

# completes WANTED WORD...
completes() {
	local found
	found=$(on 1 timeout "$(latency_limit 3)" cmirrorctl --complete "${@:2}" '' | xargs)
	[ "$found" = "$1" ] || check_say "${*:2}: '$found', not '$1'"
}

names_check() {
	completes vg policy &&
		completes '@east @west n1 n2' what-if &&
		completes 'east west' domain vg &&
		completes 'vg/idle :mirror' scrub start
}

arrays_vg a b
domain east a
domain west b
on 1 'lvcreate -qq -y -m1 --nosync -n idle -L 4M vg && lvchange -an vg/idle'
wait_for 30 'the names' names_check

echo '== LVM commands use the same relay'
on 2 lvchange -aey vg/idle
on 1 'lvextend -y -L 8M vg/idle && ! lvextend -l +9999 vg/idle'
[ "$(on 2 blockdev --getsz /dev/vg/idle)" = 16384 ]
on 2 lvchange -an vg/idle

echo '== secrets'
on_all 'n=$(hostname)
	echo "#device d fence_x ip=192.0.2.1 password=Fence-$n-s3cr3t pin=Pin-$n-s3cr3t" \
		>> /etc/dlm/dlm.conf
	mkdir -p /etc/iscsi/nodes/x
	echo "node.session.auth.password = Chap-$n-s3cr3t" > /etc/iscsi/nodes/x/default
	echo "Key-$n-s3cr3t" > /etc/corosync/authkey.new
	echo "marker: login with Fence-$n-s3cr3t and Chap-$n-s3cr3t" > /dev/kmsg
	echo "marker: fence_x -p Log-$n-s3cr3t" > /dev/kmsg
	setsid sh -c "sleep 1000; :" agent -p "Argument-$n-s3cr3t" < /dev/null > /dev/null 2>&1 &'
collect 0 --timeout $((30 * RIG_SLOW))
ls -l "$RIG_DIR/report.tar.gz" "$top/n2"
fails grep -r s3cr3t "$top"
for n in n1 n2; do
	has -F 'ip=192.0.2.1 password=[removed]' < "$top/$n/dlm.conf"
	has -F 'marker: login with [removed] and [removed]' < "$top/$n/kernel-log"
	has idle_mimage_1 < "$top/$n/lvs"
	has /dev/mapper/a < "$top/$n/pvs"
	has "$n" < "$top/$n/system"
	has lvm_vg < "$top/$n/lvmlockd"
	has Quorate < "$top/$n/quorum"
	has east < "$top/$n/cluster"
done
{ fails on 1 cmirrorctl report --output /host/report.tar.gz; } 2>&1 | has 'cannot create .*exists'

echo '== lvmlockd and an array hang, and LVM with them'
on_all dmsetup suspend --noflush --nolockfs a
for n in 1 2; do signal "$n" STOP lvmlockd; done
bg 1 lvs lvs vg
wait_for 10 'the names' names_check
collect 0 --timeout 30
bg_runs lvs
for n in n1 n2; do
	has -E '^lvmlockd +timed out' < "$top/$n/INDEX"
	has linear < "$top/$n/dm-tables"
done
for n in 1 2; do signal "$n" CONT lvmlockd; done
on_all dmsetup resume --noudevsync a
bg_wait lvs

echo '== a node is silent'
signal 2 STOP clvmd
collect 3 --timeout 10
has 'n2 is missing: no answer' < "$top/MISSING"
[ -e "$top/n1/INDEX" ]
signal 2 CONT clvmd

echo '== dlm_controld answers only after the timeout, and survives that'
# Only the answer to "ls" is fatal, so "status" must not wait in front of it.
on 1 'printf "%s\n" "#!/bin/sh" "[ \$1 != status ] || exit" "exec $(command -v dlm_tool) \$@" \
	> /usr/local/sbin/dlm_tool && chmod +x /usr/local/sbin/dlm_tool'
on 1 pkill -STOP -x dlm_controld
on 1 cmirrorctl report --output /run/late.tar.gz --timeout 10 || :
on 1 'pgrep -f "dlm_tool ls -[n]$" && rm /usr/local/sbin/dlm_tool'
on 1 pkill -CONT -x dlm_controld
wait_for 30 'the end of dlm_tool' on 1 '! pgrep -x dlm_tool'
on 1 dlm_tool ls | has lvm_vg

echo '== no quorum'
on_all 'corosync-cmapctl -s quorum.two_node u8 0 && corosync-cmapctl -s quorum.expected_votes u32 5'
view_wait 1 '.nodes[].quorate' 'false false'
collect 0 --timeout 30
has -E 'Quorate: +No' < "$top/n2/quorum"
on_all corosync-cmapctl -s quorum.expected_votes u32 2
on 1 corosync-quorumtool -e 2
view_wait 1 '.nodes[].quorate' 'true true'
