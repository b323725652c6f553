#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl replace under 20 written mirrors, for a live and then a dead array. The command or its
# node is killed in each phase, at one mirror after another. CM_NODE_KILLS: only in these phases.
# CM_LIVE_PHASES: the phases for the live array, which may be none. CM_KILLS: a sample of them,
# with fewer mirrors.
# long
# subjects: arrays kills pvmove
# rig: pair-arrays --script-time 6000
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

mirrors=(m{01..20})
[ "${CM_KILLS:-9}" -ge 9 ] || mirrors=("${mirrors[@]: -2 * CM_KILLS - 2}")	# two for each phase
declare -A seed

area() { echo "--dev /dev/vg/$2 --seed ${seed[$1]} --area $(($1 - 1)):1024:2"; }
writes_start() {
	local lv
	seed[$1]=$SRANDOM
	for lv in "${mirrors[@]}"; do
		bg "$1" "$lv-$1" "echo \$\$ >> /run/writers
			exec verify write $(area "$1" "$lv") --seconds 6000 --rate 1"
	done
}
# writes_check NODE [lost]: its writers have ended, and node 2 reads all that they have written.
writes_check() {
	local lv
	for lv in "${mirrors[@]}"; do
		bg_wait "$lv-$1" 30 > /dev/null || [ "${2-}" = lost ] || die "writer $lv-$1 failed"
		grep -q '^a ' "$RIG_DIR/log/bg-$lv-$1" || die "writer $lv-$1 has written nothing"
		on 2 "verify check $(area "$1" "$lv") --from /host/log/bg-$lv-$1" > /dev/null
	done
}
writes_stop() { on "$1" 'kill $(cat /run/writers); rm /run/writers' && writes_check "$1"; }

# strike VICTIM PHASES LV COMMAND...: PHASES are those of atphase, one after another.
strike() {
	local action='kill -KILL -$(cat /run/replace)' trigger=() phase before
	echo "== $*"
	before=$(fencings 1)
	[ "$1" = command ] || action='echo 1 > /proc/sys/kernel/sysrq; echo o > /proc/sysrq-trigger'
	for phase in ${2//+/ }; do trigger+=(atphase "vg-$3" "$phase" 0); done
	bg 1 victim env ATPHASE_PV=/dev/mapper/a "${trigger[@]}" sh -c "$action"
	bg 1 replace setsid -w sh -c 'echo $$ > /run/replace; exec "$@"' - "${@:4}"
	if [ "$1" = command ]; then
		bg_wait victim 100 || die "nothing was killed: $(cat "$RIG_DIR/log/bg-replace")"
		fails bg_wait replace 30
		return
	fi
	wait_for 90 "fencing of node 1" fenced_since 1 "$before"
	! alive 1 || crash 1
	bg_wait victim > /dev/null || :
	bg_wait replace || :
	writes_check 1 lost
	arrays_boot 1 "${working[@]}"
	on 1 lvchange -qq -aly "${mirrors[@]/#/vg/}"
	writes_start 1
}

# replace_killed PHASES ARGUMENTS...
replace_killed() {
	local phase phases next=0 command=(cmirrorctl replace vg "${@:2}")
	phases=$(xargs -n 1 <<< "$1" | sample_kills "${*:2}")
	for phase in $phases; do
		strike command "$phase" "${mirrors[next++]}" "${command[@]}"
		[[ " ${CM_NODE_KILLS-$phase} " != *" $phase "* ]] ||
			strike node "$phase" "${mirrors[next++]}" "${command[@]}"
	done
	bg 1 replace "${command[@]}"
	bg_wait replace 600
	on 2 "${command[@]}" | has 'nothing to replace'
}

# check_result ARRAYS: only these are left, with a leg and a log copy of each mirror.
check_result() {
	local array
	wait_for 60 "the deactivation" is_active_on idle ''
	[ "$(on 1 vgs --noheadings -o pv_name vg | sed 's,.*/,,' | sort | xargs)" = "$*" ]
	for array; do
		[ "$(on 1 pvs -o lv_name "/dev/mapper/$array" | grep -c '_mimage_[0-9]')" = \
			$((2 * ${#mirrors[@]} + 2)) ]
	done
	check_domains m20 'east west'
	on 1 lvs -a -o lv_name vg | fails grep -E 'new|move'
}

arrays_vg a b
domain east a
domain west b
for array in c d; do array_create $array; done
working=(a b c d) arrays=(a b c d)
for lv in "${mirrors[@]}" idle; do mirror "$lv" 4M -qq; done
on 1 'dd if=/dev/urandom bs=4M count=1 status=none | tee /host/idle > /dev/vg/idle'
wait_sync vg/idle
on 1 'lvchange -an vg/idle && lvcreate -qq -an -Zn -l1 -n linear vg @west'
check_refusal 1 'has no PV "@wset"' cmirrorctl replace vg @wset /dev/mapper/c
for n in 1 2; do writes_start $n; done

echo '== a live array'
phases='prepared prepared+committed suspended suspended+committed resumed'
bg 2 watch 'until [ -e /run/moved ]; do cmirrorctl status --json; sleep 5; done'
replace_killed "${CM_LIVE_PHASES-$phases resumed+suspended resumed+suspended+committed}" \
	@west /dev/mapper/c
on 2 touch /run/moved
least=$(bg_wait watch 60 | jq -s '[.[].mirrors[] | [.legs[] | select(.state == "current")] |
	length | select(. > 0)] | min')
[ "$least" = 2 ] || die "a mirror had $least current legs"
check_result a c
on 1 dd if=/dev/zero of=/dev/mapper/b bs=1M count=200 oflag=direct status=none

echo '== a dead array'
on 1 lvremove -qq -y vg/linear
array_fail c
working=(a b d)
mark_wait vg/m20
check_refusal 1 'is missing: restore it' cmirrorctl replace vg @east /dev/mapper/d
replace_killed "$phases" @west /dev/mapper/d
check_result a d

for n in 1 2; do writes_stop $n; done
on 1 'lvchange -aly vg/idle && cmp /host/idle /dev/vg/idle'
for lv in "${mirrors[@]}" idle; do check_legs "vg/$lv"; done
wait_for 60 "good health" on 2 cmirrorctl health
check_stock vg
aux_vgs_remove
array_fail c	# a node that has booted lacks the map
arrays_unmap
