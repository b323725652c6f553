# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# PostgreSQL on GFS2, on multipath maps: on a mirror in setup's configuration, and on Cluster MD.
# Node 1 runs the server, and node 2 has the file system mounted too.
# shellcheck disable=SC2034,SC2154 # of the libraries
. "$RIG_SRC/test/bench/lib.sh"
die() { rig_say "$*"; exit 1; }
. "$RIG_SRC/test/shell/lib/postgresql.sh"
size_mib=700 size_sect=$((700 * 2048)) area_mib=700
pg_mkfs='mkfs.gfs2 -qOK -p lock_dlm -t rig:db -j 2 -J 32 -r 64'

database_stop() {
	pg_tool pg_ctl stop -s -t 600
	on_all "! mountpoint -q $pg_dir || umount $pg_dir"
}

# The tables have 20 times the size of the server's buffers.
database_create() { # database_create DEVICE
	pg_lv=${1#/dev/}
	pg_create 1
	"$pg_bin/pgbench" -iq -s 3
	database_stop
}

measure_database() {
	local said
	pg_lv=${device#/dev/}
	pg_start 1
	on 2 mount "$device" "$pg_dir"
	said=$("$pg_bin/pgbench" -n -c 4 -T $((5 * secs)))
	database_stop
	[[ $said =~ tps\ =\ ([0-9.]+) ]]
	row '' 'transactions per s' "${BASH_REMATCH[1]}"
}

maps_create a b c d
on 1 'vgcreate -qq --shared setup /dev/mapper/map-[ab]'
on_all 'vgchange -qq --lock-start && modprobe md-cluster'
setup_policy setup
policy_mirror setup
guards_await 4
cluster_md usual '/dev/mapper/map-c /dev/mapper/map-d'
on 2 mdadm --assemble --quiet /dev/md/usual /dev/mapper/map-{c,d}
fill /dev/setup/data /dev/md/usual
database_create /dev/setup/data
database_create /dev/md/usual
serve "$1"
