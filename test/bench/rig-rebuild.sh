# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The rate of a full copy and of a catch-up beside light writers, in setup's configuration and
# against Cluster MD without its speed limits:
#
#	test/rig/rig run --cpu 0 --cluster --module all --install DIR --time 3000 NODES \
#		THIS_FILE FOLDER [ROUNDS MIB delayed]
#
# NODES is "--nodes 1 --mem 5G" for legs of 1 ms, or "--disks 4 --size 1100M" for three nodes, which
# share the writes. Both suit the default of 1024 MiB. With "delayed", each request to the disks of
# three nodes waits for the next timer tick, up to 10 ms. The results go to FOLDER.
# shellcheck disable=SC2154,SC2034 # of lib.sh
. "$RIG_SRC/test/bench/lib.sh"
out=$1 rounds=${2:-5} size_mib=${3:-1024}
size_sect=$((size_mib * 2048)) area_mib=$size_mib region_sect=4096 disk=/dev/ubd
declare -A devices=([module]=/dev/vg/data [md]=/dev/md/usual)

row() { printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$round" "$workload$1" "$name" "$2" "$3" \
	"${4:--}" "${5:--}" >> "$out/samples.tsv"; }

# Every region is missed, so that both contenders have the same to copy.
regions_write() {
	local node
	for node in $(rig_ids); do
		fio_begin "$node" --name=x --iodepth=16 --rw=write:2044k --bs=4k \
			--io_size=$((size_mib * 2))k
	done
	for node in $(rig_ids); do bg_wait "fio$node" 60; done
}

module_copy_prepare() { on 1 "cmirrorctl resync pause && $copying begin $device"; }
module_copy_begin() { on 1 cmirrorctl resync resume; }
module_catch-up_prepare() { on 1 cmirrorctl leg offline ${disk}b && regions_write; }
module_catch-up_begin() { on 1 cmirrorctl leg online ${disk}b; }

md_copy_prepare() { :; }
md_copy_begin() { on 1 $copying begin "$device"; }
md_catch-up_prepare() {
	on 1 mdadm -q "$device" --fail ${disk}d
	wait_for 30 "the removal" on 1 mdadm -q "$device" --remove ${disk}d
	regions_write
}
md_catch-up_begin() { on 1 mdadm -q "$device" --re-add ${disk}d; }

is_settled() {
	[[ $(on 1 lvs --noheadings -o lv_tags vg) != *cmirror_stale* ]] &&
		on_all "grep -qF '[UU]' /proc/mdstat && ! grep -E 'resync|recovery' /proc/mdstat"
}

copier_find() {
	local node
	for node in $1; do bg_runs "rate$node" || { echo "$node"; return; }; done
	return 1
}

# Any one node may do MD's catch-up, and only that node shows it.
copy_time() { # copy_time copy|catch-up
	local node copier watchers=1
	[ "$name $1" != 'md catch-up' ] || watchers=$(rig_ids)
	for node in $watchers; do
		bg "$node" "rate$node" "echo \$\$ > /run/rate.pid
			exec nice -n -20 $copying rate $device 0.02"
	done
	"${name}_$1_begin" > /dev/null
	wait_for 300 "the copy" copier_find "$watchers"
	copier=$(copier_find "$watchers")
	rate_row "rate$copier"
	for node in $watchers; do
		[ "$node" != "$copier" ] || continue
		on "$node" 'pkill -F /run/rate.pid || :'
		bg_wait "rate$node" > /dev/null || :
	done
}

measure() { # measure copy|catch-up WRITES_PER_S
	local first_ms last_ms workload=$1-$2 device=${devices[$name]}
	"${name}_$1_prepare" > /dev/null
	logged_writers_start "$(rig_ids)" --rate=$(($2 * 4096 / RIG_NODES))
	copy_time "$1"
	logged_writers_stop "$(rig_ids)"
	window_row .writes "$first_ms" "$last_ms"
	wait_for 60 "both legs" is_settled
}

on_all modprobe -a raid1 md-cluster
on_all 'echo 10000000 | tee /proc/sys/dev/raid/speed_limit_{max,min} > /dev/null'
if [ "$RIG_NODES" = 1 ]; then
	disk=/dev/sd
	slow_disks $((size_mib + 32)) 1000000
elif [ "${4-}" = delayed ]; then
	disk=/dev/mapper/delayed-
	# The offset hides the labels on the disks below.
	on_all "modprobe dm-delay && for x in a b c d; do dmsetup create delayed-\$x \
		--table \"0 $((size_sect + 65536)) delay /dev/ubd\$x 8192 1\" || exit; done"
fi
on 1 vgcreate -qq --shared vg "$disk"{a,b}
on_all vgchange -qq --lock-start vg
setup_policy vg
policy_mirror vg
guards_await 4
cluster_md usual "${disk}c ${disk}d"
for ((node = 2; node <= RIG_NODES; node++)); do
	on $node mdadm --assemble --quiet /dev/md/usual "$disk"{c,d}
done
nodes_tune
fill "${devices[@]}"

mkdir -p "$out"
printf 'round\tworkload\tcontender\tunit\tvalue\tp99_ms\tslowest_ms\n' > "$out/samples.tsv"
for ((round = 1; round <= rounds; round++)); do
	for kind in {copy,catch-up}:{20,200}; do
		for name in module md; do measure "${kind%:*}" "${kind#*:}"; done
	done
done
"$RIG_SRC/test/bench/report" samples "$out"
