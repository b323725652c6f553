#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health reports what is the case, and no more, while mirrors are created and deactivated.
# long
# subjects: commands health
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/stores.sh"

# health_says NODE REGEX [COMMAND]: right after that command.
health_says() {
	local said
	said=$(on "$1" "${3:-:} && { cmirrorctl health --cluster || :; }")
	echo "$said"
	has -E "^CMIRROR $2" <<< "$said"
}

arrays_vg a b
on 1 vgchange -qq -s 1M vg
all_healed

echo "== a mirror is deactivated during its first copy"
healing_pause '1 2'
on 1 'lvcreate -qq -m1 -L2M -y -n half vg'
for round in 1 2; do
	on 1 'lvchange -ay vg/half && cmirrorctl resync pause vg/half &&
		lvchange -qq -y --resync vg/half'
	health_says 1 'WARNING - vg/half: inactive' 'lvchange -an vg/half' || die "round $round"
done
on 1 lvremove -qq -y vg/half
all_healed

echo "== lvcreate stands still after its first commit"
bg 1 create 'lvcreate -qq -y -m1 -L2M -n new vg & echo $! > /tmp/pid
	until compgen -G "/run/cmirror/creations/*" > /dev/null; do :; done
	kill -STOP $!; wait -f $!'
wait_for 60 "the unfinished mirror" on 2 'grep -q unfinished /run/cmirror/inventory/vg.vg'
health_says 2 OK

echo "== and dies; clvmd then removes the mirror"
on 1 'kill -KILL $(cat /tmp/pid)'
health_says 2 'WARNING - .*vg/new: cannot be activated until' || is_gone new
fails bg_wait create
all_healed

echo "== ordinary creations"
bg 1 create 'for i in 1 2 3; do lvcreate -qq -y -m1 -L2M -n up$i vg &&
	lvcreate -qq -y -m1 -L2M -an --nosync -n down$i vg || exit; done'
while bg_runs create; do
	health_says 2 '(OK|WARNING - [^|]*resyncing[^|]*[|] problems=1;)'
done
bg_wait create
healing_resume '1 2'
lvs_remove
arrays_remove
