# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A machine with its root on LVM boots after each change of the packages. To save emulated time,
# dpkg and the initramfs generators run here, and the machine gets a copy of the resulting files.
# shellcheck source=test/packages/lib.sh
. /mnt/src/test/packages/lib.sh
cd /tmp || exit 1
release=$(ls /mnt/image/usr/lib/modules)
mkdir -p "/lib/modules/$release"
mount --bind "/mnt/image/usr/lib/modules/$release" "/lib/modules/$release"
echo CONFIG_RD_GZIP=y > "/boot/config-$release"
printf '%s\n' MODULES=list COMPRESS=gzip COMPRESSLEVEL=1 RESUME=none BUSYBOX=n \
	> /etc/initramfs-tools/conf.d/test
printf '%s\n' virtio_pci virtio_blk ext4 crc32c_generic > /etc/initramfs-tools/modules
rm -f /usr/share/initramfs-tools/{hooks,scripts/*}/{*iscsi*,mdadm,*multipath*}

machine() { # machine KERNEL_ARGUMENTS
	rm -f spare && truncate -s 16M spare
	timeout 900 qemu-system-x86_64 -accel tcg -m 512 -nodefaults -display none -no-reboot \
		-serial file:console -kernel "/mnt/image/boot/vmlinuz-$release" -initrd initrd \
		-drive if=virtio,format=raw,file=disk -drive if=virtio,format=raw,file=spare \
		-append "console=ttyS0 quiet panic=-1 mitigations=off cryptomgr.notests $1"
}

root_files() {
	dpkg -L base-files coreutils dash grep mount util-linux systemd systemd-sysv udev kmod \
		dmsetup dmeventd lvm2 cmirror 2> /dev/null | grep ^/ | grep -v ^/usr/share/
	find /usr/sbin/{lv,vg,pv}* /usr/lib/cmirror* /etc/{passwd,group} /bin/sh 2> /dev/null
}

root_write() {
	rm -rf root && mkdir -p root/usr/{bin,sbin,lib,lib64} && cp -P /{bin,sbin,lib,lib64} root
	root_files | grep -vxE '/(\.|s?bin|lib)' > files
	tar -c --no-recursion --ignore-failed-read -T files 2> /dev/null |
		tar -x --keep-directory-symlink -C root
	find root -type f -perm -u+x -exec ldd {} + 2> /dev/null | grep -oP '\s\K/\S+' |
		sed 's,^/lib,/usr/lib,' | sort -u |
		xargs cp -L --parents --remove-destination -t root
	systemd-id128 new > root/etc/machine-id
	install /mnt/src/test/packages/boot-check root/
	cp boot-check.service root/lib/systemd/system/
	mke2fs -qF -t ext4 -E offset=$((1 << 20)),nodiscard -d root disk 300M
}

boots() { # boots WHEN OWNER_OF_LVM [KERNEL_ARGUMENTS]
	root_write
	machine "root=/dev/mapper/system-root rw ${3-} systemd.default_timeout_start_sec=600 \
		systemd.wants=boot-check.service systemd.unit=basic.target"
	like "it boots $1" "$(cat console)" "booted: lvm of $2"
}

boots_with_new_initramfs() {
	rm -f initrd && mkinitramfs -o initrd "$release" 2> /dev/null
	boots "$@"
}

cat > /tmp/boot-check.service << 'END'
[Unit]
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate
[Service]
ExecStart=/boot-check
StandardOutput=tty
END

truncate -s 320M disk
mkinitramfs -o initrd "$release" 2> /dev/null
machine 'rdinit=/bin/sh -- -c "mkdir /proc /sys; mount -t proc p /proc; mount -t sysfs s /sys;
	mount -t devtmpfs d /dev; modprobe -a virtio_pci virtio_blk dm-mod;
	lvm vgcreate system /dev/vda; lvm lvcreate -an -Zn -L300M -n root system"'
like 'the disk has an LV' "$(cat console)" '"root" created'
lvm2_usr=$(lvm2_deb /usr/sbin)

module_source_install
ok 'cmirror is installed' dpkg -i "$(deb cmirror)"
boots_with_new_initramfs 'after the installation' cmirror
ok 'cmirror is upgraded' dpkg -i "$(deb cmirror)"
boots_with_new_initramfs 'after the upgrade' cmirror
ok 'lvm2 is upgraded, and moves to /usr/sbin' dpkg -i "$lvm2_usr"
boots_with_new_initramfs 'after that' cmirror
ok 'dracut runs' dracut -qf --no-hostonly --no-compress --nostrip --no-early-microcode \
	-m 'base lvm rootfs-block' -d 'virtio_pci virtio_blk ext4 crc32c_generic dm-mod' \
	initrd "$release"
boots 'with its initramfs' cmirror rd.lvm.lv=system/root
ok 'cmirror is removed' dpkg -r cmirror
boots_with_new_initramfs 'after the removal' lvm2
tap_done
