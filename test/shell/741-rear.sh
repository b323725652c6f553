#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Debian's ReaR builds a rescue system on a cluster node. Its lvm restores a local VG on a blank
# disk, with the commands of `rear recover`, which itself does not know the disks of a node.
# long
# subjects: clients
# rig: single --size 512M
# breaks its node
. "$RIG_SRC/test/shell/lib/aux.sh"

on 1 test -x /usr/sbin/rear || die 'the package rear is not installed'
on 1 'vgreduce vg /dev/ubdd /dev/ubde && pvremove /dev/ubde
	mkfs.ext4 -q /dev/ubde && mount /dev/ubde /mnt
	vgcreate system /dev/ubdd && lvcreate -n root -L 8M system && lvcreate -n data -L 8M vg
	/src/scripts/hooks/divert-lvm add /usr/local/sbin/lvm.cmirror'
pv_uuid=$(on 1 pvs --noheadings -o uuid /dev/ubdd | xargs)
lv_uuid=$(on 1 lvs --noheadings -o uuid system/root | xargs)

# The workflow ends before the image is packed. ReaR's ldd of every program would take minutes.
cat > "$RIG_DIR/local.conf" << 'EOF'
OUTPUT=RAMDISK KERNEL_FILE=/bin/true BOOTLOADER=GRUB2 KEEP_BUILD_DIR=yes
MODULES=( no_modules ) FIRMWARE_FILES=( no ) SSH_FILES=no USE_RESOLV_CONF=no
COPY_AS_IS_EXCLUDE+=( /usr/lib/dracut /usr/share/{terminfo,keymaps,ca-certificates} etc/ssl )
ONLY_INCLUDE_VG=( system )
# ReaR copies this, which is cmlvm, through a link onto its lvm.
PROGS+=( vgchange )
EOF
on 1 'cp /host/local.conf /etc/rear/ && cd /usr/share/rear &&
	rm pack/GNU/Linux/* output/{,RAMDISK/}default/* build/default/99[05]_*'
on 1 'TMPDIR=/mnt rear -v mkrescue || ! tail -n 40 /var/log/rear/*.log'
root=$(on 1 'echo /mnt/rear.*/rootfs')
layout=$(on 1 grep -v '^#' "$root/var/lib/rear/layout/disklayout.conf")
has '^lvmgrp /dev/system ' <<< "$layout" || die 'ReaR has not recorded the local VG'
! has '/dev/vg ' <<< "$layout" || die 'ReaR would recreate the shared VG'

# The rescue system has a /run of its own, so it sees no daemon of the node.
on 1 "vgchange -an system && dd if=/dev/zero of=/dev/ubdd bs=1M count=2 oflag=direct status=none
	for dir in dev proc sys; do mount --bind /\$dir $root/\$dir; done"
rescue() { on 1 chroot "$root" env PATH=/bin DM_DISABLE_UDEV=1 "$@"; }
saved=/var/lib/rear/layout/lvm/system.cfg

rescue lvm version
rescue lvm pvcreate -ff --yes --uuid "$pv_uuid" --restorefile $saved /dev/ubdd
rescue lvm vgcfgrestore -f $saved system
rescue lvm vgchange --available y system
rescue lvs --noheadings -o uuid,lv_active system/root | has "$lv_uuid active"
rescue dd if=/dev/mapper/system-root of=/dev/null count=1

# ReaR's way for disks of another size.
rescue lvm vgremove --force --force --yes system
rescue lvm vgcreate system /dev/ubdd
rescue lvm lvcreate -y -L 4M -n other system
rescue test -b /dev/mapper/system-other

said=$(fails rescue lvm lvremove -y vg/data 2>&1)
has 'requires lvmlockd' <<< "$said" || die "the shared VG: $said"
on 1 lvmconfig global/use_lvmlockd | has use_lvmlockd=1 || die "the node's lvm.conf has changed"

# Any other tool that copies lvm with its libraries is told what else to copy, and that is enough.
on 1 'mkdir -p /mnt/image/{bin,sbin,proc} && cp /sbin/lvm /mnt/image/bin/'
image_add_libraries() { on 1 "ldd $1 | grep -o '/\S*' | xargs cp -L --parents -t /mnt/image"; }
image_lvm() { on 1 timeout $((20 * RIG_SLOW)) chroot /mnt/image /bin/lvm version; }
image_names_directory() {
	said=$(fails image_lvm 2>&1)
	has 'include /usr/lib/cmirror-diverted' <<< "$said" || die "$1: $said"
}
image_add_libraries /sbin/lvm
image_names_directory 'without /sbin/lvm'
on 1 cp /sbin/lvm /mnt/image/sbin/
image_names_directory 'without /proc'
on 1 'tar -C / -c usr/lib/cmirror-diverted | tar -C /mnt/image -x'
image_add_libraries "$(on 1 find /usr/lib/cmirror-diverted -name lvm)"
on 1 mount --bind /proc /mnt/image/proc
said=$(image_lvm 2>&1) || true	# it also asks the driver, and there is no /dev
has 'LVM version' <<< "$said" || die "with the directory: $said"

on 1 '/src/scripts/hooks/divert-lvm remove && ! find /usr/share/rear | grep cmirror'
