#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Options and settings that bear on activation and creation take effect, or are refused by name.
# long
# subjects: commands
# rig: pair --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"

is_read_only() { [ "$(on 1 blockdev --getro /dev/vg/data)" = 1 ]; }
read_only='--config=activation/read_only_volume_list=["@blue"]'

on 1 lvcreate -y -m1 -l1 --nosync -ky --addtag blue -n data vg /dev/ubd{a,b,c}
check_inactive vg/data "1 2"
on 1 lvchange -kn vg/data

echo "== options that activate nothing"
for option in '--config=activation/volume_list=["other"]' '--config=tags{red{}}' \
	'--config=activation/auto_activation_volume_list=[]' --config=global/test=1 \
	--config=global/activation=0 --driverloaded=n --autoactivation=other; do
	on 1 vgchange -aay "$option" vg
	check_inactive vg/data 1
done
check_refusal 1 ' --devices: ' lvchange -ay --devices /dev/ubda,/dev/ubdc vg/data
check_refusal 1 ' --config devices: ' lvchange -ay --config 'devices/filter="r|ubdb|"' vg/data
check_refusal 1 ' --readonly: ' vgchange -ay --readonly --addtag x vg
check_refusal 1 ' --resizable: ' vgchange -ay -xn vg
check_refusal 1 'Invalid argument for --poll' lvchange -ay --poll maybe vg/data
check_inactive vg/data "1 2"

echo "== command lines of the first release"
on 1 vgchange -ay --sysinit --nolocking --addtag red vg 2>&1 | has 'WARNING: --nolocking'
check_active vg/data "1 2"
fails on 1 'ls /run/cmirror/clvmd/*.unmonitored'
[ "$(get_lv 1 vg/data vg_tags)" = red ] || die "the VG has no tag"
on 1 vgchange -an --deltag red vg

echo "== read-only"
on 1 lvchange -ay "$read_only" vg/data
is_read_only
check_inactive vg/data 2
on 1 lvchange -aly vg/data 2>&1 | has 'stays read-only'
on 1 lvchange -an vg/data

echo "== --config replaces the list of lvm.conf"
on 1 'cp /etc/lvm/lvm.conf /tmp/; echo "activation/volume_list=[]" >> /etc/lvm/lvm.conf'
on 1 lvchange -ay --config 'activation/volume_list=["vg"] activation/monitoring=0' \
	--devices /dev/ubda,/dev/ubdb,/dev/ubdc vg/data
on 1 'cp /tmp/lvm.conf /etc/lvm/ && ls /run/cmirror/clvmd/*.unmonitored'
check_active vg/data "1 2"
fails is_read_only
check_refusal 1 'active and writable' lvchange -ay "$read_only" vg/data

echo "== changes"
on 1 lvremove -f --config global/test=1 vg/data || true # LVM has no test mode with dlm locks
check_active vg/data "1 2"
check_refusal 1 ' --driverloaded n: ' lvextend -l+1 --driverloaded n vg/data
check_refusal 1 ' --devices: ' lvextend -l+1 --devices /dev/ubda,/dev/ubdb,/dev/ubdc vg/data
said=$(on 1 lvextend -qq -l+1 --devices=/dev/ubd{a..e} vg/data)
[ -z "$said" ] || die "-qq prints $said"
on 1 lvchange -ay --profile thin-generic vg/data
[ "$(get_lv 1 vg/data lv_profile)" = thin-generic ] || die "--profile is not attached"

echo "== wiping"
on 1 'mkswap /dev/vg/data && lvremove -f vg/data'
create=(lvcreate -qq -m1 -l2 --nosync -n data vg /dev/ubd{a,b,c})
check_refusal 1 'Cannot zero read-only' "${create[@]}" -pr -Zy
check_refusal 1 'signature detected' "${create[@]}"
on 1 "${create[@]}" --config allocation/wipe_signatures_when_zeroing_new_lvs=0
on 1 'mkswap /dev/vg/data && lvremove -f vg/data'
on 1 "${create[@]}" -an -Zy
check_inactive vg/data "1 2"
on 2 'lvchange -ay vg/data && cmp -n 4096 /dev/zero /dev/vg/data'
