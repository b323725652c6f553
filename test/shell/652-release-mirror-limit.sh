#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node of the second release limits the cluster to 256 mirrors, and cannot join one with 257.
# long
# release 7047565
# subjects: releases scale
# rig: bare --module all --nodes 2 --two-node --size 1G --mem 1G --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

cmirrord_kill() {
	on "$1" 'pkill -KILL -x cmirrord; while pgrep -x cmirrord > /dev/null; do sleep 1; done'
}

version_copy 1 current
version_copy 2 release
cluster_up
on 1 'vgcreate -qq -y --shared --metadatasize 8m vg /dev/ubd[ab]'
on_all vgchange -qq --lock-start vg
mirrors_generate 257
udev_stop
bg 1 activation lvchange -aly vg/m{1..256}
bg_wait activation 600
udev_start
limit='256 mirrors are active, the maximum while n2 runs an older'
check_refusal 1 "$limit" lvchange -aly vg/m257
on 2 lvchange -aly vg/m256

echo "== the limit stays while the old node has tables"
cmirrord_kill 2
wait_for 20 "a refusal" check_refusal 1 "$limit" lvchange -aly vg/m257
on 2 cmirrord
wait_for 20 "the deactivation" on 2 lvchange -aln vg/m256
daemon_stop 2 cmirrord
wait_for 20 "the next mirror" on 1 lvchange -aly vg/m257

echo "== the old node is barred, also after a restart of the only new cmirrord"
on 2 cmirrord
wait_for 20 "a refusal" check_refusal 2 'speaks protocol 5 to' lvchange -aly vg/m257
cmirrord_kill 1
on 1 cmirrord
wait_for 60 "all mirrors" legs_counted current $((2 * 257))
check_refusal 2 'speaks protocol 5 to' lvchange -aly vg/m257
on 1 'lvchange -aln vg/m257 && lvchange -aly vg/m257 && echo data > /dev/vg/m257'

daemon_stop 2 cmirrord
version_copy 2 current
on 2 cmirrord
wait_for 20 "the upgraded node" on 2 lvchange -aly vg/m257
[ "$(on 2 head -c 4 /dev/vg/m257)" = data ] || die "node 2 reads other data"
trap - EXIT	# removing the mirrors would take as long as activating them
power_cycle
