# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-stall.sh SAMPLES ROUNDS DEADLINE: the measurements of `outage -d`. PostgreSQL and GFS2 run on
# two mirrors, and then on Cluster MD, while the disks of each iSCSI array stall in turn.
# shellcheck disable=SC2154,SC2034 # of the libraries
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"
. "$RIG_SRC/test/shell/lib/postgresql.sh"
trap - EXIT	# the run ends without a VG
samples=$1 rounds=$2 deadline_s=$3 outage_nodes=
stall_s=$((deadline_s + 35))	# beyond the SCSI timeout

row() { printf '%s\t%s\t%s\t%s\n' "$@" >> "$samples"; }

# The target still answers logins, pings and TEST UNIT READY, and does the I/O afterwards.
disks_stall() { # disks_stall ARRAY
	timeout "$stall_s" strace -f -qq -o /dev/null -e trace=pread64,pwrite64 \
		-e inject=pread64,pwrite64:delay_enter=9000s -p "$(< "$(san_pool "$1").pid")" ||
		[ $? = 124 ]
}

applications_start() {
	local n
	rm -f "$RIG_DIR"/log/commits.* "$RIG_DIR/stop"
	on 1 mkfs.gfs2 -qOK -p lock_dlm -t rig:files -j 2 -J 8 -r 32 /dev/vg/files
	pg_create 1
	for n in 1 2; do
		on $n 'mkdir -p /files && mount -t gfs2 /dev/vg/files /files'
		# GFS2's appends are not atomic between nodes, so each only reads the other's file.
		bg $n append$n "set -e; touch /files/{1,2}; until [ -e /host/stop ]; do
			line=\"$n \$EPOCHREALTIME\"
			read -r < /files/$((3 - n)) || :
			echo \$line >> /files/$n; sync /files/$n; echo \$line; sleep 0.3
		done"
	done
	pg_load_start only
}

# Node 2 recovers the database from its log, and reads the files afresh.
applications_check() { # applications_check CONTENDER
	local n
	touch "$RIG_DIR/stop"
	for n in 1 2; do bg_wait append$n 60; done | sort > "$RIG_DIR/lines"
	pg_tool pg_ctl stop -s -m immediate
	pg_load_end
	on 1 umount /mnt
	on_all umount /files
	on 2 'mount /dev/vg/files /files && cat /files/[12] && umount /files' | sort |
		cmp - "$RIG_DIR/lines"
	pg_start 2
	pg_check "$(pg_acknowledged)"
	row commits-verified "$1" both "$(pg_acknowledged | awk '{ n += $3 } END { print n }')"
	pg_stop
}

# longest_gap_ms FROM TO: of any client, in lines of "CLIENT TIME".
longest_gap_ms() {
	awk -v from="$1" -v to="$2" '
		last[$1] && $2 > from && last[$1] < to && $2 - last[$1] > gap {
			gap = $2 - last[$1]
		}
		{ last[$1] = $2 }
		END { printf "%d\n", 1000 * gap }'
}

module_is_whole() { legs_are 'current current' && legs_are 'current current' vg/files; }
md_is_whole() { on_all grep -qF '[UU]' /proc/mdstat; }
has_healed() { sleep 2 && "$1_is_whole"; }

# A pause counts from the start of the stall until the mirror is whole again.
measure() { # measure CONTENDER
	local round array from to
	applications_start
	: > "$RIG_DIR/stalls"
	for ((round = 0; round < rounds; round++)); do
		for array in a b; do
			from=$EPOCHSECONDS
			disks_stall $array
			wait_for 300 "both legs" has_healed "$1"
			row whole-after-stall-s "$1" $array $((EPOCHSECONDS - from - stall_s))
			pg_continues
			echo "$array $from $EPOCHSECONDS" >> "$RIG_DIR/stalls"
		done
	done
	applications_check "$1"
	while read -r array from to; do
		row gfs2-pause-ms "$1" "$array" "$(longest_gap_ms "$from" "$to" < "$RIG_DIR/lines")"
		row postgresql-pause-ms "$1" "$array" \
			"$(awk '{ printf "%s %s.%06d\n", $1, $5, $6 }' \
				"$RIG_DIR"/log/commits.* | longest_gap_ms "$from" "$to")"
	done < "$RIG_DIR/stalls"
}

outage_mirror 256M
mirror files 64M
wait_sync vg/files
on 1 cmirrorctl policy vg --io-deadline "$deadline_s"
guards_wait 8
measure module
for lv in data files; do check_legs vg/$lv; done
arrays_remove

on_all modprobe -a raid1 md-cluster
on 1 'wipefs -qa /dev/mapper/[ab] &&
	mdadm -q --create /dev/md0 --run --bitmap=clustered -n2 -l1 --assume-clean /dev/mapper/[ab]'
on 2 'mdadm -q --assemble /dev/md0 /dev/mapper/[ab]'
on 1 'dd if=/dev/zero of=/dev/md0 bs=1M count=330 oflag=direct status=none'
on_all "dmsetup create data --table '0 $((256 * 2048)) linear /dev/md0 0' &&
	dmsetup create files --table '0 $((64 * 2048)) linear /dev/md0 $((256 * 2048))' &&
	mkdir -p /dev/vg && ln -s /dev/mapper/{data,files} /dev/vg"
measure md

awk -v ms=$(((deadline_s + 5) * 1000)) '$1 ~ /pause/ && $2 == "module" && $4 > ms { exit 1 }' \
	"$samples" || die "a pause has exceeded the deadline by more than 5 s: $(< "$samples")"
