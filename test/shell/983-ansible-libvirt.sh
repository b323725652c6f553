#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Ansible's lvol module and a libvirt logical pool manage a clustered mirror, unmodified.
# long
# subjects: clients commands
# rig: single
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/libvirt.sh"

# lvol OUTCOME ARGUMENTS
lvol() {
	local result
	result=$(on 1 "HOME=/tmp LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ansible localhost \
		-m community.general.lvol -a 'vg=vg lv=data $2' < /dev/null 2>&1 | cat")
	has "^localhost | $1 " <<< "$result" || die "lvol $2: $result"
}
virsh() { on 1 virsh -q -c storage:///system "$@"; }

lvol CHANGED 'size=8m opts=-m1'
check_active vg/data 1
lvol CHANGED size=16m
[ "$(on 1 blockdev --getsize64 /dev/vg/data)" = $((16 << 20)) ] || die "it has not grown"
lvol SUCCESS size=16m

# libvirt names the command by its full path, where the Debian package puts cmlvm.
on 1 'lvchange -an vg/data && ln -sf "$(command -v cmlvm)" /usr/sbin/vgchange'
libvirtd_start
virsh 'pool-define-as vg logical --target /dev/vg; pool-start vg; vol-list vg' |
	has 'data */dev/vg/data' || die "the pool does not list the mirror"
check_active vg/data 1
virsh pool-destroy vg
libvirtd_stop
on 1 'test ! -e /dev/vg/data && lvchange -ay vg/data && ln -sf lvm /usr/sbin/vgchange'

lvol CHANGED 'state=absent force=true'
check_gone vg/data
