#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Inactive mirrors heal, merge and are scrubbed beside Pacemaker. LVM-activate does not take that
# for a started resource, and can start them at any time.
# long
# subjects: systemd activation arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/agent.sh"

agent_parameters=(activation_mode=exclusive partial_activation=true)
sum() { on "$1" "dd if=/dev/vg/$2 bs=1M iflag=direct status=none | md5sum"; }
fill() { on 1 dd if=/dev/urandom "of=/dev/vg/$1" bs=1M count=1 oflag=direct status=none; }
heals() { on 1 test -e "/dev/mapper/clvmd:vg-$1"; }
has_no_devices() { ! on 1 dmsetup ls | has 'vg-'; }
# The agent's own query, as often as possible.
probes_start() {
	bg 1 probes 'rm -f /run/probed; until [ -e /run/probed ]; do
		! dmsetup info --noheadings --noflush -c -S vg_name=vg | grep vg- || exit 1
		sleep 0.3; done'
}
probes_end() {
	on 1 touch /run/probed
	bg_wait probes || die "a probe would have found a device"
}

clvmd_anew --name cm-lvmd
arrays_vg a b
for lv in data origin taken; do mirror $lv 4M --nosync -qq; done
on 1 lvcreate -qq -s -m1 -L4M -n snap vg/origin
wait_for 30 "the copy of the store" on 1 cmirrorctl health
array_fail b
for lv in data origin taken; do fill $lv; done
for lv in data origin taken; do mark_wait vg/$lv; done
expected=$(sum 1 data) merged=$(sum 1 snap)
on 1 lvchange -y -an vg
on 2 vgchange -qq --lock-stop vg
healing_resume 1	# commands pause it for a minute

echo '== the probes see no healing'
probes_start
# The label and the metadata work, but the legs fail their tests: the activations last.
on_all "printf '%s\n' '0 2048 linear /dev/ubdb $array_offset' \
	'2048 $((array_sectors - 2048)) error' | dmsetup load b && dmsetup resume b"
for lv in data origin snap taken; do wait_for 60 "the healing of $lv" heals $lv; done
check_stopped 1
check_stopped 1 lvname=data
on 1 cmirrorctl status vg/data | has '^ *vg/data'
on 1 cmirrorctl status --json vg/data | has data_mimage_0
probes_end

echo "== another activation gives the devices LVM's names"
clvmd_ask 1 'activate scope=local vg=vg lv=origin'
on 1 'test -b /dev/vg/origin && test -b /dev/vg/snap && test ! -e /dev/vg/origin_mimage_0'
on 1 dmsetup ls | fails has -E 'clvmd:vg-(origin|snap)'
on 1 cmirrorctl status --json vg/origin | has origin_mimage_0
heals taken

echo '== the agent starts a mirror that heals on another node'
agent 2 start lvname=taken
is_active_on taken 2
agent 2 stop lvname=taken
on 1 lvchange -y -an vg/origin

echo '== they heal, and a merge ends'
on 1 lvconvert --merge vg/snap
probes_start
array_restore b
healing_resume 1
wait_for 150 "clean metadata" metadata_is_clean
wait_for 90 "the merge" fails on 1 lvs vg/snap
wait_for 45 "the deactivation" has_no_devices
probes_end

echo '== a scrub activates a mirror unseen'
on 1 lvchange -aly vg/data
plant 1 vg/data_mimage_1 3
on 1 lvchange -an vg/data
healing_resume 1
probes_start
on 1 cmirrorctl scrub start --repair --wait vg/data | has repaired
wait_for 45 "the deactivation" has_no_devices
probes_end
[ -z "$(on 1 ls /run/cmirror/private)" ] || die "names are still private"

agent 2 start
[ "$(sum 2 data)" = "$expected" ] || die "vg/data has other data"
[ "$(sum 2 origin)" = "$merged" ] || die "vg/origin has other data"
for lv in data origin taken; do check_legs vg/$lv 2; done
on 2 lvchange -an vg
arrays_remove
agents_forget
