# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The world of 735-guide.sh: its machines, and its scenes (typed.sh). Sourced after aux.sh,
# fs.sh and packages.sh.

# By the order of the rig's disks.
guide_disks='array1 array2 logdisk array3 logdisk2 lun1 lun2 legacy1 legacy2'

# --- the machines -----------------------------------------------------------------------------

# Each begins 1 MiB into its disk, so lvm finds no label on the disk itself. One that has died
# stays away in later boots.
guide_arrays() {
	cat > "$RIG_DIR/arrays" <<-END
		#!/bin/bash
		set -- /dev/ubd[a-z]
		for name in $guide_disks; do
			sectors=\$((\$(blockdev --getsz \$1) - 2048))
			[[ \$name != logdisk* ]] || sectors=32768
			table="0 \$sectors linear \$1 2048"
			[ -e /host/dead-\$name ] || dmsetup create \$name --table "\$table"
			shift
		done
	END
	cat > "$RIG_DIR/multipathd.service" <<-END
		[Unit]
		Before=corosync.service lvmlocks.service
		[Service]
		Type=oneshot
		RemainAfterExit=yes
		ExecStart=/bin/bash /host/arrays
		[Install]
		WantedBy=multi-user.target
	END
	on_all 'cp /host/multipathd.service /etc/systemd/system &&
		systemctl -q enable --now multipathd'
}

guide_stand_in() { # guide_stand_in PACKAGE: of what lies in its folder
	mkdir -p "$RIG_DIR/$1/DEBIAN"
	printf '%s\n' "Package: $1" 'Version: 99' 'Architecture: all' 'Maintainer: nobody' \
		'Description: stand-in' > "$RIG_DIR/$1/DEBIAN/control"
	dpkg-deb -b "$RIG_DIR/$1" "$RIG_DIR/stand-in-$1.deb" > /dev/null
}

guide_stand_ins() {
	install -D /dev/stdin "$RIG_DIR/fence-agents/usr/sbin/fence_ipmilan" <<-'END'
		#!/bin/bash
		args=$(cat) node=$(hostname)
		victim=$(sed -n 's/^ip=bmc//p' <<< "$args")
		grep -qx username=admin <<< "$args" && grep -qx password=secret <<< "$args" &&
			RIG_NODE=${node#n} /host/rig/node/fence <<< "node=$victim"
	END
	guide_stand_in fence-agents
	guide_stand_in linux-headers-amd64
	on_all 'dpkg -i /host/stand-in-*.deb > /dev/null'
}

# As if Debian's packages had just been installed: their own configuration, their daemons running.
guide_machines() {
	cp /etc/lvm/lvm.conf /etc/corosync/corosync.conf "$RIG_DIR/"
	! dpkg -V lvm2 corosync | grep -E '/(lvm|corosync)\.conf$' ||
		skip "this machine's lvm.conf or corosync.conf is not Debian's"
	on_all 'cp /host/lvm.conf /etc/lvm && cp /host/corosync.conf /etc/corosync &&
		rm -rf /etc/dlm /var/lib/man-db/auto-update &&
		rm -f /etc/apt/sources.list{,.d/*} /var/lib/apt/lists/*_*'
	guide_arrays
	guide_stand_ins
	on_all systemctl -q enable --now corosync dlm lvmlockd lvmlocks
}

# --- scenes -----------------------------------------------------------------------------------

scene_packages_are_copied() {
	cp "$typed_tree"/build/debs/*.deb "$RIG_DIR/"
	on_all 'cp /host/cmirror*.deb /root'
}

scene_key_is_copied() {
	on 1 cp /etc/corosync/authkey /host/key
	on_each "2 3" install -m 400 /host/key /etc/corosync/authkey
}

guide_has_all() { on "$1" dlm_tool ls clvmd | has '^members  *1 2 3'; }
scene_cluster_has_formed() {
	local n
	for n in 1 2 3; do wait_for 100 "clvmd of all nodes" guide_has_all $n; done
	aux_clients_check
}

scene_in_sync() { wait_sync "$1" 300; }

scene_all_write() {
	local n
	fs_dir=$1 fs_seeds=()
	for n in 1 2 3; do fs_write $n; done
	fs_goes_on "to $1"
}

guide_is_back() { # guide_is_back NODE: mounted, and nobody has typed anything
	wait_for 60 "the file system on node $1" on "$1" mountpoint "$fs_dir"
	fs_write "$1"
	fs_goes_on "with node $1 again"
}

scene_root_outlives_a_crash() {
	gfs2_counts_rest
	keep_root "$1"
}

scene_is_fenced_and_boots() {
	wait_for 60 "fencing of node $1" fence_killed "$1"
	bg_wait "files${fs_writer[$1]}" > /dev/null || :
	fs_goes_on "without node $1"
	gfs2_replayed
	boot "$1"
	guide_is_back "$1"
	wait_sync vg/data 300
}

# It stands still for all nodes before it fails for any.
scene_disk_fails() {
	fs_goes_on "before $1 fails"
	touch "$RIG_DIR/dead-$1"
	on_all "dmsetup table $1 > /run/$1.table &&
		dmsetup load $1 --table \"0 \$(blockdev --getsz /dev/mapper/$1) error\" &&
		dmsetup suspend --noflush $1"
	on_all dmsetup resume "$1"
	wait_for 60 "the failure of $1" on 1 "cmirrorctl status | grep '/$1 has failed'"
	fs_goes_on "without $1"
}

scene_disk_returns() {
	rm "$RIG_DIR/dead-$1"
	on_all "dmsetup load $1 < /run/$1.table && dmsetup resume $1"
	scene_is_healthy
}

scene_is_healthy() {
	wait_for 300 "a healthy mirror" on 1 cmirrorctl health vg/data
	wait_for 60 "metadata without a missing PV" check_stock vg
	fs_goes_on "with all legs"
}

scene_has_single_log() { on 1 lvconvert -y --mirrorlog disk vg/data; }

scene_stops_writing() {
	fs_goes_on "before node $1 leaves"
	fs_stop "$1"
}

scene_boots_again() {
	wait_for 200 "the end of node $1" node_gone "$1"
	went_down_well "$1"
	boot "$1"
	guide_is_back "$1"
}

guide_writers_end() { # guide_writers_end VG/LV
	fs_stop 1 2 3
	fs_verify
	on_all sync
	check_synced "$1"
}

scene_nothing_is_lost() {
	guide_is_back "$1"
	guide_writers_end vg/data
}

scene_cluster_md_exists() {
	local luns='/dev/mapper/lun1 /dev/mapper/lun2'
	on_all 'modprobe md-cluster && mkdir /srv/home'
	on 1 "mdadm --create /dev/md0 --run --quiet --level=1 --raid-devices=2 --nodes=3 \
		--bitmap=clustered --assume-clean $luns"
	for n in 2 3; do on $n "mdadm --assemble --quiet /dev/md0 $luns"; done
	on 1 vgcreate -qq --shared old /dev/md0
	on_all vgchange -qq --lock-start old
	on 1 'lvcreate -qq -asy -L 100M -n home old &&
		mkfs.gfs2 -q -O -p lock_dlm -t alpha:home -j 3 /dev/old/home'
	on_all 'lvchange -asy old/home && mount -o noatime /dev/old/home /srv/home'
	scene_all_write /srv/home
}

scene_cluster_md_is_gone() {
	check_active old/home "1 2 3"
	fs_goes_on "after the move"
	guide_writers_end old/home
	on_all umount /srv/home
	on 1 fsck.gfs2 -n /dev/old/home > /dev/null
	check_legs old/home
}

# Made on node 1 as a local VG, which is then given the flag that clvm's had.
scene_clvm_vg_exists() {
	on 1 'set -e
		vgcreate -qq legacy /dev/mapper/legacy[12]
		lvm.plain lvcreate -qq --type mirror -m1 -L 64M -n web legacy
		mkfs.gfs2 -q -O -p lock_dlm -t former:web -j 3 /dev/legacy/web
		mount -o lockproto=lock_nolock /dev/legacy/web /mnt
		cp /bin/bash /mnt
		umount /mnt'
	wait_sync legacy/web
	on 1 'set -e
		lvm.plain vgchange -qq -an legacy
		vgcfgbackup -qq -f /tmp/vg legacy
		sed -i "s/\"RESIZEABLE\",/& \"CLUSTERED\",/" /tmp/vg
		lvm.plain vgcfgrestore -qq -f /tmp/vg legacy'
	check_refusal 2 'clustered' vgs legacy
}

scene_clvm_data_is_there() {
	check_active legacy/web "1 2 3"
	on_all 'mount /dev/legacy/web /mnt && cmp /bin/bash /mnt/bash && umount /mnt'
	check_legs legacy/web
}

scene_ends() {
	on 1 fsck.gfs2 -n /dev/vg/data > /dev/null
	check_legs vg/data
	[ "$(grep -c 'fenced node' "$RIG_DIR/log/fence")" = 1 ] || die "another node was fenced"
	on_all '! ps -eo comm= | grep -E "cmirrord|clvmd|csnapd|^cm-" &&
		[ "$(readlink /sbin/lvcreate)" = lvm ]'
}
