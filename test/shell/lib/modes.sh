# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only
# Several LVs of 8 MiB in different modes, each with a verified writer in its first half and known
# data in its second. Sourced first. Functions take the LV's name, and run on node 1.
. "$RIG_SRC/test/shell/lib/outage.sh"

declare -A guest_seed
outage_nodes=1

guest_start() { # guest_start LV [NODE]
	guest_seed[$1]=$SRANDOM
	bg "${2:-1}" "write$1" verify write --dev "/dev/vg/$1" --seed "${guest_seed[$1]}" \
		--area 0:200 --seconds 3600 --rate 15
}
guest_continues() {
	wait_for 60 "writes to $1" load_reached "$1" $(($(load_count "$1") + 5))
	bg_runs "write$1" || die "vg/$1: $(grep -v '^a ' "$RIG_DIR/log/bg-write$1")"
}
guest_check() {
	on "${2:-1}" verify check --dev "/dev/vg/$1" --seed "${guest_seed[$1]}" --area 0:200 \
		--from "/host/log/bg-write$1" > /dev/null
}
guest_stop() { # guest_stop LV [NODE]
	guest_continues "$1"
	on "${2:-1}" pkill -TERM -f "^verify write --dev /dev/vg/$1 "
	bg_wait "write$1" 60 > /dev/null
	guest_check "$@"
}

# scatter LV: changes 60 chunks of the second half, which a merge copies back one by one.
scatter() {
	on 1 "for i in {0..59}; do dd if=/dev/urandom of=/dev/vg/$1 bs=4k count=1 status=none \
		seek=\$((1024 + i * 7)) oflag=direct || exit; done"
}
# sum_of LV [NODE] [dd OPTIONS]
sum_of() {
	on "${2:-1}" "set -o pipefail
		dd if=/dev/vg/$1 bs=1M iflag=direct status=none ${3-} | cksum"
}
half_sum_of() { sum_of "$1" "${2:-1}" 'skip=4 count=4'; }
same() { [ "$1" = "$2" ] || die "$3: '$1', expected '$2'"; }

# array_slow ARRAY MS: delays its writes.
array_slow() {
	array_target "$1" "delay /dev/ubd$1 $array_offset 0 /dev/ubd$1 $array_offset $2"
}
# lun_add ARRAY...: PVs without metadata, so that a slow one delays no command.
lun_add() {
	local array
	for array; do
		array_create "$array"
		arrays+=("$array")
		on 1 vgextend -qq --pvmetadatacopies 0 vg "/dev/mapper/$array"
	done
}

runs_ours() {
	[[ $(on "${2:-1}" "dmsetup table vg-$1-real 2> /dev/null || dmsetup table vg-$1") =~ \
	\ mirror\ (userspace|cmirror-) ]] || die "cmirror does not run vg/$1"
}
is_merging() { [[ $(on 1 dmsetup table "vg-$1") == *snapshot-merge* ]]; }
is_merged() { ! is_merging "$1"; }
health_says() {
	local said
	if said=$(on 1 cmirrorctl health) || [[ ! $said =~ $1 ]]; then check_say "health: $said"; fi
}
health_wait() { wait_for 120 "good health" on_all cmirrorctl health; }
no_devices() { on_all '! dmsetup ls | grep ^vg-'; }
