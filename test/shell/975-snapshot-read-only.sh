#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node's read_only_volume_list covers the snapshots of a shared LV, also through online changes.
# long
# subjects: activation snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/words.sh"

# access_is NODE FLAGS LV...
access_is() { same "$(on "$1" "cd /dev/vg && blockdev --getro ${*:3}" | xargs)" "$2" "read-only"; }

on 1 'lvcreate -qq -y -m1 -L8M -n data vg'
word_fill data old 8
on 1 'lvcreate -qq -s -L12M -n one vg/data && lvchange -qq -an vg/data'
on 2 "cp /etc/lvm/lvm.conf /tmp/
	echo 'activation/read_only_volume_list=[\"vg\"]' >> /etc/lvm/lvm.conf"
on 1 lvchange -qq -ay vg/data
access_is 1 '0 0' data one
access_is 2 '1 1' data one

on 2 'lvcreate -qq -s -L12M -n two vg/data && lvextend -qq -L16M vg/one'
access_is 1 '0 0 0' data one two
access_is 2 '1 1 1' data one two
fails on 2 dd if=/dev/zero of=/dev/vg/two bs=4k count=1 oflag=direct
word_fill data new 8
for lv in one two; do word_check vg/$lv old 8 2; done

# The device alone does not show that the list applies, if the metadata is read-only too.
on 1 'lvchange -qq -an vg/data && lvchange -qq -pr vg/data && lvchange -qq -ay vg/data'
on 1 lvcreate -qq -s -L12M -n three vg/data
access_is 1 '1 0 0 0' data one two three
access_is 2 '1 1 1 1' data one two three

# A changed list applies from the next activation.
on 1 "cp /etc/lvm/lvm.conf /tmp/
	echo 'activation/read_only_volume_list=[\"vg\"]' >> /etc/lvm/lvm.conf"
on 2 'cp /tmp/lvm.conf /etc/lvm/ && lvcreate -qq -s -L12M -n four vg/data'
access_is 1 '1 0 0' data one four
access_is 2 '1 1 1' data one four

on 1 'cp /tmp/lvm.conf /etc/lvm/ && lvremove -qq -y vg/{one,two,three,four}'
