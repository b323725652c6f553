#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# In each state stock lvs shows what the table in cmirror(7), WHAT LVS SHOWS, says; and each line of
# that table is tried.
# long
# subjects: commands health manual
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

declare -A documented=() tried=()
while IFS=$'\t' read -r state says; do documented[$state]=$says; done < <(
	sed -n '/^\.B "State  /,/^\.fi/{/^\./d; s/   */\t/; s/  */ /g; p}' "$RIG_SRC/man/cmirror.7")

lvs_line='lvs --noheadings --separator , -o lv_attr,sync_percent,lv_health_status vg/data'

# As a line of the table.
seen() { # seen NODE [OPTION]
	local attr percent health kernel
	IFS=', ' read -r attr percent health <<< "$(on "$1" "$lvs_line ${2-} 2> /dev/null")"
	[[ $percent != ?.* && $percent != ??.* ]] || percent=less
	kernel=$(on "$1" 'dmsetup status vg-data 2> /dev/null' |
		awk '{ print $9, (NF < 13 ? "-" : $13) }') || :
	echo "${attr/o/-} ${percent:--} ${health:--} ${kernel:-- -}"
}
is_seen() { # is_seen STATE NODE [OPTION]
	local is
	is=$(seen "${@:2}")
	[ "$is" = "${documented[$1]}" ] || check_say "node $2: '$is', not '${documented[$1]}'"
}
shows() { # shows STATE NODES [OPTION]
	local n
	tried[$1]=1
	for n in $2; do wait_for 20 "$1" is_seen "$1" "$n" "${3-}"; done
	echo "$1: ${documented[$1]}"
}

# waits STATE NODE; answers: that lvs has ended, and well.
waits() {
	tried[$1]=1
	[ "${documented[$1]}" = waits ] || die "$1: cmirror(7) says '${documented[$1]}'"
	bg "$2" lvs "$lvs_line"
	sleep 6
	bg_runs lvs || die "$1: lvs does not wait: $(bg_wait lvs)"
	echo "$1: waits"
}
answers() { bg_wait lvs 90 | has '^ *mwi-a' || die "lvs has not answered in the end"; }

# The part stays linear, onto a device that fails: lvs would notice a table of another type.
breaks() { # breaks NODES PART
	on_each "$1" "dmsetup info broken > /dev/null 2>&1 ||
		dmsetup create broken --table '0 1048576 error'"
	part_is "$1" "$2" "0 $(part_sectors "$2") linear /dev/mapper/broken 0"
}

# In a region that has no mark yet. The write is held until the part is back.
block=0
write_on() {
	local n
	for n in $1; do
		block=$((block + 512))
		bg "$n" "dd$n" dd if=/dev/zero of=/dev/vg/data bs=4k seek=$block count=1 \
			oflag=direct status=none
	done
}

label_goes() {
	on 1 "dd if=$1 of=/host/label bs=4k count=1 iflag=direct status=none &&
		dd if=/dev/zero of=$1 bs=4k count=1 oflag=direct status=none"
}
is_back() { # is_back DISK PART TABLE
	local n
	on 1 dd if=/host/label "of=$1" bs=4k count=1 oflag=direct status=none
	part_is "1 2 3" "$2" "$3"
	for n in 1 2 3; do bg_wait "dd$n" 120; done
	wait_sync vg/data
	[ -n "$(get_lv 1 vg/data mirror_log)" ] ||
		on 1 lvconvert --mirrorlog disk vg/data /dev/ubdc
	shows 'in sync' "1 2 3"
}
parts_are() { # parts_are FIELD VALUES: of both legs and the log
	local are
	are=$(on 1 "lvs -a --noheadings -o $1 -S 'lv_name=~data_' vg 2> /dev/null" |
		sed 's/ //g' | paste -sd ,)
	[ "$are" = "$2" ] || die "$1 of the parts: $are, not $2"
}

on 1 lvcreate -y -m1 -L 16M -n data vg /dev/ubda /dev/ubdb
wait_for 60 'two current legs' on 1 cmirrorctl health
on 1 cmirrorctl leg offline /dev/ubdb
tried['degraded, module']=1 tried['degraded, no module']=1
for n in 1 2 3; do
	write_on $n
	bg_wait dd$n
	shows "degraded, $([ "$(get_status $n client)" = kmod ] || echo 'no ')module" $n
done
on 1 cmirrorctl leg online /dev/ubdb
shows 'in sync' "1 2 3"
on 1 lvremove -y vg/data

throttle 1
on 1 lvcreate -y -m1 -L 160M -R 64k --mirrorlog disk -n data vg /dev/ubda /dev/ubdb /dev/ubdc
shows resyncing "1 2 3"
parts_are lv_attr Iwi---m---,Iwi---m---,lwi-aom---
throttle 100
wait_sync vg/data
shows 'in sync' "1 2 3"
parts_are lv_attr iwi---m---,iwi---m---,lwi-aom---
[ "$(get_lv 1 vg/data lv_active_exclusively)" = 'active exclusively' ]
on 2 lvchange -aln vg/data
shows 'not active on this node' 2
on 2 lvchange -aly vg/data

log=$(part_table data_mlog)
breaks 2 data_mlog
write_on 2
shows 'log fails on this node' 2
shows 'log fails on another node' "1 3"
breaks "1 3" data_mlog
write_on "1 3"
label_goes /dev/ubdc
shows "log's PV is missing" "1 2 3"
parts_are lv_health_status ,,partial
is_back /dev/ubdc data_mlog "$log"

client=$(get_status 1 client)
daemon_kill 1
shows "another's cmirrord down" 2
if [ "$client" = kmod ]; then
	tried['cmirrord down, no module']=1
	shows 'cmirrord down, module' 1
	daemon_start 1
else
	tried['cmirrord down, module']=1
	waits 'cmirrord down, no module' 1
	daemon_start 1
	answers
fi

# A fence agent inherits the connection of a dlm_tool that is being answered when dlm_controld 4.2
# forks it, and that dlm_tool waits until the agent ends.
dlm_waits() { on 1 timeout $((5 * RIG_SLOW)) dlm_tool ls | has -E 'wait (fencing|quorum)'; }

# Node 3 has marks all over the mirror: their copy takes long enough to be seen.
throttle 1
fence_mode hold
bg 3 marks verify write --dev /dev/vg/data --area 0:40960 --seconds 100 --rate 1000 --blind
wait_for 60 "writes of node 3" eval '[ "$(grep -c ^a "$RIG_DIR/log/bg-marks")" -gt 300 ]'
crash 3
wait_for 30 "a DLM that waits" dlm_waits
waits 'node down, not yet fenced' 1
shows 'the same, --nolocking' "1 2" --nolocking
fence_mode ok
answers
shows 'node down and fenced' 1
throttle 100
wait_sync vg/data

crash 2
wait_for 30 "a DLM that waits" dlm_waits
waits 'no quorum' 1
shows 'no quorum, --nolocking' 1 --nolocking
start 2
start 3
cluster_up
vg_up
answers

# A mirror of stock lvm, with the kernel's own log: its failed leg is not in Health either.
wait_sync vg/data
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
on 1 lvm.plain lvchange --monitor n vg/data	# dmeventd would remove the leg before lvs sees it
leg=$(part_table data_mimage_1)
breaks 1 data_mimage_1
write_on 1
shows 'plain LVM, leg fails' 1
part_is 1 data_mimage_1 "$leg"
on 1 'lvchange --refresh vg/data && dmsetup remove broken'
bg_wait dd1

for state in "${!documented[@]}"; do
	[ -n "${tried[$state]-}" ] || die "cmirror(7) has a state that was not tried: $state"
done
