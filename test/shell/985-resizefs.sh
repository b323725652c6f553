#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvextend -r grows a mounted GFS2 or OCFS2, and refuses early what it cannot finish.
# long
# subjects: changes clients commands
# rig: pair --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"

fs_kib() { on 2 df --output=size /mnt | tail -n 1; }
fs_exceeds() { [ "$(fs_kib)" -gt "$1" ]; }
grows() {
	local before
	before=$(fs_kib)
	on 1 "$@"
	wait_for 60 "more room on node 2" fs_exceeds $((before + 30000))
	[ "$(on 2 cat /mnt/file)" = kept ] || die "the file has changed"
}
gfs2_mount() {
	on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data
	# Not 0: with that, df crashes Linux 6.1 in gfs2_statfs().
	on 2 'mount -o statfs_quantum=1 /dev/vg/data /mnt && echo kept > /mnt/file'
}

mirror data 64M --nosync
gfs2_mount
check_refusal 1 'where it is mounted' lvextend -r -L+40M vg/data
on 1 mount /dev/vg/data /mnt
check_refusal 1 'cannot shrink' lvresize -y -r -L32M vg/data
on 1 lvextend --test -r -L+40M vg/data
[ "$(get_lv 1 vg/data seg_size_pe)" = 16 ] || die "the size has changed"
grows lvextend -r -L+40M vg/data
echo "a command that was killed after the extension can be repeated"
on 1 lvextend -L144M vg/data
grows lvresize --fs resize -L144M vg/data
on_all umount /mnt
on 1 'fsck.gfs2 -n /dev/vg/data && lvremove -f vg/data'

echo "a shared linear LV"
on 1 lvcreate -y -asy -L64M -n data vg
on_all lvchange -asy vg/data
gfs2_mount
on 1 mount /dev/vg/data /mnt
grows lvextend -r -L+40M vg/data
on_all 'umount /mnt && lvchange -an vg/data'
on 1 lvremove vg/data

. "$RIG_SRC/test/shell/lib/fs.sh"
mirror data 64M --nosync
on_all 'modprobe -a ocfs2 ocfs2_stack_user; echo pcmk > /sys/fs/ocfs2/cluster_stack'
ocfs2_make --cluster-stack=pcmk --cluster-name=rig
for node in 1 2; do on "$node" 'mount /dev/vg/data /mnt && echo kept > /mnt/file'; done
grows lvextend -r -L+40M vg/data
on_all umount /mnt
ocfs2_is_clean
