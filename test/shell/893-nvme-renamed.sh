#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# NVMe namespaces return as other devices, with no multipath map to hide it. Idle snapshots and
# their linear origins heal, mirrors go on, and a new LUN replaces a lost one in a full VG.
# long
# subjects: arrays latency san snapshots
# rig: pair-san --san-kind nvme --script-time 1500
. "$RIG_SRC/test/shell/lib/controllers.sh"
. "$RIG_SRC/test/shell/lib/words.sh"

# namespace_map ARRAY 0|1: its first one.
namespace_map() {
	node_run "$(san_machine "$1")" \
		"echo $2 > /sys/kernel/config/nvmet/subsystems/$(san_nqn "$1")/namespaces/1/enable"
}
namespace_remap() {
	namespace_map "$1" 0
	wait_for 30 "the end of the namespace" on_all test ! -e "/dev/mapper/$1"
	namespace_map "$1" 1
	san_paths_wait "$1" 2
}
reads() { on_each "$1" "dd if=/dev/vg/$2 of=/dev/null bs=1M count=4 iflag=direct status=none"; }

for array in a b; do san_luns_add $array 2; done
arrays_vg a a2 b b2

echo "== a store and a linear origin"
on 1 lvcreate -qq -y -asy -L 8M -n origin vg /dev/mapper/a
on 2 lvchange -asy vg/origin
word_fill origin old 4
on 1 lvcreate -qq -s -L 8M -n snap vg/origin /dev/mapper/b
word_fill origin new 4
namespace_remap b
wait_for 30 "a readable snapshot" reads '1 2' snap
namespace_remap a
on 1 'lvchange --refresh vg/origin && dd if=/dev/vg/origin of=/dev/null count=1 iflag=direct'
namespace_remap a
wait_for 30 "a readable origin" reads '1 2' origin
word_check vg/snap old 4
word_check vg/origin new 4
on 1 lvremove -qq -y vg/snap
on_all lvchange -an vg/origin
on 1 lvremove -qq vg/origin

echo "== a node loses all its controllers"
extents=$(on 1 pvs --noheadings -o pv_pe_count /dev/mapper/b)
on 1 lvcreate -qq -y -m1 -l $((extents + 2)) -n data vg
wait_sync vg/data
on 1 nvme disconnect-all
bg 1 writer dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct
wait_for 30 "the failure of the log" grep -q 'vg-data.*log device failed' "$RIG_DIR/log/syslog-1"
wait_for 30 "a refresh that waits for no disk" \
	grep -q 'the disks of all its logs are gone' "$RIG_DIR/log/syslog-1"
from_ms=$(now_ms)
on 1 nvme connect-all
bg_wait writer
latency_check "the write after the reconnection" $(($(now_ms) - from_ms)) 25000
legs_wait 'current current'
wait_for 60 "clean metadata" metadata_is_clean

echo "== a leg that spans the lost LUN and another"
word_fill data one 8
on 1 lvcreate -qq -y -an -Zn -l 100%FREE -n filler vg /dev/mapper/b2
namespace_map b 0
legs_wait '*failed*'
san_luns_add b 3
on 1 cmirrorctl replace vg missing /dev/mapper/b3
word_check vg/data one 8
check_legs vg/data
arrays_remove
