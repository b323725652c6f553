#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An activation fails because udev hangs with the device open. clvmd completes the rollback when the
# device is closed, even after a restart, unless another activation has succeeded meanwhile.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

for lv in data kept; do mirror $lv 8M --nosync; done
on 1 lvchange -an vg/data vg/kept
cat > "$RIG_DIR/hold.rules" << 'END'
ACTION=="change", ENV{DM_NAME}=="vg-data|vg-kept", PROGRAM="/bin/sh /host/hold $devnode"
END
echo 'while [ -e /run/hold ]; do sleep 1; done < "$1"' > "$RIG_DIR/hold"
rule=/run/udev/rules.d/60-hold.rules
on 1 "touch /run/hold; install -Dm644 /host/hold.rules $rule; udevadm control --reload"

for lv in data kept; do bg 1 $lv lvchange -aly vg/$lv; done
for lv in data kept; do
	fails bg_wait $lv 150
	grep "udev has not created /dev/vg/$lv" "$RIG_DIR/log/bg-$lv"
done

echo "without its link, the mirror does not count as activated"
fails on 1 lvchange -aly vg/data

echo "udev continues"
bg 1 user 'exec < /dev/$(dmsetup info -c --noheadings -o blkdevname vg-kept)
	touch /run/in-use; while [ -e /run/in-use ]; do sleep 1; done'
wait_for 20 "the user of vg/kept" on 1 test -e /run/in-use
on 1 'pkill -KILL -x clvmd; while pgrep -x clvmd > /dev/null; do sleep 0.1; done; clvmd'
on 1 "rm /run/hold $rule; udevadm control --reload; udevadm settle"
wait_for 30 "the rollback" on 1 '! dmsetup ls | grep vg-data'
wait_for 10 "the release of the LV lock" on 2 lvm.plain lvchange -aey vg/data
on 2 lvm.plain lvchange -an vg/data

echo "a successful activation cancels the rollback"
on 1 'lvchange -aly vg/kept && rm /run/in-use'
bg_wait user 20
sleep 15
on 1 test -b /dev/vg/kept
