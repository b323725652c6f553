#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# D-Bus on three nodes: every property of every object, and every signal, in each state of a mirror.
# Only with the module on all nodes can a resync be paused.
# long
# subjects: dbus
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"

N='[0-9]+' SOME='[1-9][0-9]*' PART='[0-9]{1,2}(\.[0-9]{1,2})?' failed=0 log_type=disk
list() { local IFS=,; echo "\[$*\]"; }
client_of() { [[ ,$RIG_MODULE, =~ ,(all|$1), ]] && echo module || echo stock; }
# member N [STATE [LEG-FAILED [LOG-FAILED]]]
member() {
	local client=unknown costs_resync=false
	[ "${2-}" = lost ] || client=$(client_of "$1")
	[ "$log_type" != core ] || costs_resync=true
	echo "\($1 n$1 ${2-active} $client ${3-false} ${4-false} $costs_resync\)"
}
truth() { if [ "$@" ]; then echo true; else echo false; fi; }

# healthy N: "OBJECT Property=PATTERN" for all that node N shows; what lvm says, where it does.
healthy() {
	local n=$1 i lv major minor disks protocol format=2
	if [ $log_type = core ]; then
		format=0
		printf 'M %s\n' LogDevice= Log{Disks,Copies}="$(list)"
	fi
	protocol=$(get_status "$n" protocol)
	printf 'Manager %s\n' {,Daemon}"Version=$(cat "$RIG_SRC/VERSION")" State=running \
		StateReason= Provider=corosync Warning= "NodeId=$n" "NodeName=n$n" Quorate=true \
		Usable=true HasFencing=true "HasModule=$(truth "$(client_of "$n")" = module)" \
		Protocol{,Max}="$protocol" OrphanCount=0 "Mirrors=$(list M)" \
		"Nodes=$(list Node/{1,2,3})" "Jobs=$(list)" "Alarms=$(list)" "Snapshots=$(list)"
	for i in 1 2 3; do
		printf "Node/$i %s\n" Id=$i Name=n$i "Local=$(truth $i = "$n")" State=up \
			"Client=$(client_of $i)" "ProtocolMin=$SOME" "ProtocolMax=$protocol"
	done
	on "$n" dmsetup info -c --noheadings -o lv_name,major,minor |
		while IFS=: read -r lv major minor; do
			disks=$(list "$(get_lv "$n" "vg/$lv" devices < /dev/null |
				sed 's/(.*//')")
			case $lv in
			data) printf 'M %s\n' "Major=$major" "Minor=$minor" ;;
			*_mlog) printf 'M %s\n' "LogDevice=$major:$minor" "LogDisks=$disks" \
				"LogCopies=$(list "\(2 $lv $disks current $N 0\)")" ;;
			*) printf "M/Leg/${lv: -1} %s\n" Mirror=M "Index=${lv: -1}" Health=ok \
				"Name=$lv" "Major=$major" "Minor=$minor" "Disks=$disks" \
				State=current "StateSince=$N" {MissedBytes,UnreachableFrom}=0 \
				NeedsFullCopy=false ;;
			esac
		done
	printf 'M %s\n' "Uuid=$(get_status "$n" log)" Name=vg/data DmName=vg-data Health=in-sync \
		State=active StateReason= "Warnings=$(list)" SizeBytes=$((200 << 20)) \
		RegionSizeBytes=$((512 << 10)) RegionCount=400 SyncKnown=true InSync=true \
		SyncPercent=100 InSyncRegions=400 OutOfSyncBytes=0 "Legs=$(list M/Leg/{0,1})" \
		LogType=$log_type LogHealth=ok 'Coordinator=[123]' LogFormat=$format \
		"Advice=$(list)" {Degraded,CommitWaiting}=false {CommitWaitsFor,CutOffNode}=0 \
		"Members=$(list "$(member 1)" "$(member 2)" "$(member 3)")" "Claims=$(list)" \
		"Copiers=\[(\([123] $SOME 0\),?)*\]" ResyncPaused=false ResyncRateLimit=0 \
		ResyncRate=0 ResyncSecondsLeft=0 Job=/ RecoveryWait{Cause,Reason,Remedy}=
}

# is_like N: as when it was healthy, but for the lines in $but; "-PATTERN": without such objects.
is_like() {
	local -A want
	local line key tree is_same=1
	while read -r line; do
		for key in "${!want[@]}"; do
			[[ $line != -* || ! ${key% *} =~ ^(${line#-})$ ]] || unset "want[$key]"
		done
		[[ $line == -* ]] || want[${line%%=*}]=${line#*=}
	done < <(cat "$RIG_DIR/healthy$1"; [ ${#but[@]} = 0 ] || printf '%s\n' "${but[@]}")
	tree=$(dbus_tree "$1" | dbus_short)
	while read -r line; do
		key=${line%%=*}
		[[ -v want[$key] && ${line#*=} =~ ^(${want[$key]})$ ]] ||
			{ is_same=0; echo "$line, not ${want[$key]-there}"; }
		unset "want[$key]"
	done <<< "$tree"
	[ ${#want[@]} = 0 ] || echo "missing: ${!want[*]}"
	[ $is_same${#want[@]} = 10 ]
}

part() { # part NAME COMMAND...: soon it succeeds; if not, the others are looked at all the same
	if wait_for 15 "$@"; then echo "part: ok $1"; else echo "part: FAILED $1"; failed=1; fi
}
# is_about N: the same, with all the lines in $maybe or with none of them.
is_about() {
	is_like "$1" && return
	local but=("${but[@]}" "${maybe[@]}")
	[ ${#maybe[@]} != 0 ] && is_like "$1"
}
maybe=()
state() { # state NAME NODES LINE...
	local n but=("${@:3}")
	for n in $2; do part "$1, node $n" is_about "$n"; done
}
has_heard() { dbus_signals "$1" | xargs | tee /dev/stderr | has -xE "$2"; }
signals() { # signals NAME NODES PATTERN: of all since the last time, in one line
	local n
	for n in $2; do
		part "$1, signals of node $n" has_heard "$n" "$3"
		part "$1, what the subscriber of node $n knows" dbus_agrees "$n"
		dbus_forget "$n"
	done
}
no_pause() { # no_pause N ERROR
	{ on "$1" gdbus call --system --dest $NAME --object-path "$path" \
		--method $NAME.Mirror.PauseResync {} || :; } 2>&1 | has -F ".Error.$2: "
}
write=(dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none)

unsynced=('M InSync=false' "M SyncPercent=$PART" 'M InSyncRegions=[1-3]?[0-9]?[0-9]'
	"M OutOfSyncBytes=$SOME")
job=('M Job=Job' "Manager Jobs=$(list Job)" 'Job Operation=mirror-resync'
	'Job Progress=0(\.[0-9]+)?'
	'Job ProgressValid=true' "Job Bytes=$((200 << 20))" 'Job Rate=0' 'Job StartTime=[0-9]{16}'
	'Job ExpectedEndTime=0' "Job Objects=$(list M)" 'Job StartedByUID=0' 'Job Cancelable=false')
claims="\[(\([123] $N $SOME (true|false)\),?)*\]"
started='ResyncStarted M vg/data' finished='ResyncFinished M vg/data'
resync="$started $finished( Completed Job true)?"
all='1 2 3'

for n in $all; do dbus_up "$n"; done
throttle 1
mirror data 200M -R 512k --mirrorlog $log_type
for n in $all; do wait_for 20 "a job on node $n" dbus_shows "$n" 'M Job=Job'; done
part 'a claim is shown' dbus_shows 1 "M Claims=.*\([123] $N $SOME true\).*"
path=$(dbus_mirror 1 vg/data)
[ "$RIG_MODULE" != all ] || dbus_call 1 "$path" PauseResync
for n in $all; do healthy "$n" > "$RIG_DIR/healthy$n"; done
copying=("${unsynced[@]}" "${job[@]}" 'M Health=resyncing' "M Claims=$claims"
	{'M Resync','Job '}"Rate=$SOME" "M ResyncSecondsLeft=$SOME" 'Job ExpectedEndTime=[0-9]{16}'
	"M Copiers=.*\([123] $SOME $SOME\).*")
if [ "$RIG_MODULE" = all ]; then
	throttle 100
	state paused "$all" "${unsynced[@]}" "${job[@]}" 'M Health=paused' 'M ResyncPaused=true' \
		'M RecoveryWait'{Cause=paused,Reason=.+,Remedy=.+}
	part 'the kernel counts the same' eval \
		'dbus_shows 2 "M InSyncRegions=$(get_synced 2 vg/data | sed "s|/.*||")"'
	dbus_call 2 "$path" SetResyncRate t $((2 << 20))
	dbus_call 3 "$path" ResumeResync
	state resyncing "$all" "${copying[@]}" "M ResyncRateLimit=$((2 << 20))" \
		{'M Resync','Job '}'Rate=(1[5-9]|2[0-5])[0-9]{5}' 'M ResyncSecondsLeft=1?[0-9]{1,2}'
	signals resyncing "$all" "$started"
	dbus_call 1 "$path" SetResyncRate t 0
else
	state resyncing "$all" "${copying[@]}"
	signals resyncing "$all" "$started"
	part 'with the stock client there is no pause' no_pause 1 NotSupported
	throttle 100
fi
wait_sync vg/data
state healthy "$all"
signals healthy "$all" "$finished Completed Job true"
on 1 "${write[@]}"
part 'the counters' eval "on 1 busctl call $NAME $path $NAME.Mirror GetStats |
	has -E '\"Writes\" $SOME \"WriteBytes\" $SOME .*\"LogWrites\" $SOME'"
part 'a dump' eval "dbus_call 2 $path Dump | has -F name=vg-data"

on 2 dmsetup suspend --noflush vg-data
state suspended 2 'M Health=stopped' 'M State=idle' 'M '{SyncKnown,InSync}=false \
	'M '{SyncPercent,InSyncRegions,Coordinator}=0 "M Members=$(list)" \
	M/Leg/{0,1}' '{Health=unknown,State=} "M LogCopies=.*"
on 2 dmsetup resume vg-data
state resumed "$all"

# clvmd would have the table loaded anew at once, and again and again: the state is to stand still.
but_2() { list "$(member 1 '(active|needs-resume)')" "$(member 2 "$@")" \
	"$(member 3 '(active|needs-resume)')"; }
table=$(part_table data_mlog)
on_all pkill -STOP -x clvmd
part_is 2 data_mlog "0 $(part_sectors data_mlog) error"
bg 2 log-write "${write[@]}" seek=20000
log=('M Health=log-failed' 'M LogHealth=failed' "M Members=$(but_2 log-failed false true)")
state 'log failed' 2 "${log[@]}" "M LogDisks=$(list)" 'M State=failed' \
	'M StateReason=log device failed' \
	"M LogCopies=$(list "\(2 data_mlog $(list) current $N 0\)")"
state 'log failed' '1 3' "${log[@]}"
signals 'log failed' "$all" 'LogFailed M vg/data 2 n2'
part_is 2 data_mlog "$table"
on_all pkill -CONT -x clvmd
bg_wait log-write 60
state 'log back' "$all"
signals 'log back' "$all" "($resync)?"

unmerged=('M InSync=false' 'M SyncPercent=99.99' 'M RecoveryWaitRemedy=.+')
# lost N: what the others show when its cmirrord has gone.
lost() {
	local n members=()
	for n in $all; do
		members+=("$(member "$n" "$([ "$n" = "$1" ] && echo lost || echo active)")")
	done
	lost=('M Health=node-lost' "M Members=$(list "${members[@]}")" "Node/$1 State=lost"
		"Node/$1 Client=unknown" "Node/$1 Protocol"{Min,Max}=0 "${unmerged[@]}"
		'M RecoveryWait'{Cause=fencing,"Reason=n$1.+"})
}
daemon_kill 2
lost 2
state 'cmirrord dead' 2 '-M|M/.*|Node.*' 'Manager State=not-running' \
	'Manager StateReason=cmirrord is not running' \
	'Manager '{DaemonVersion,Provider,NodeName}= 'Manager '{NodeId,Protocol,ProtocolMax}=0 \
	'Manager '{Quorate,Usable,HasFencing,HasModule}=false 'Manager '{Warning=,OrphanCount=0} \
	'Manager '{Mirrors,Nodes,Jobs}"=$(list)"
state 'cmirrord dead' '1 3' "${lost[@]}"
signals 'cmirrord dead' '1 3' 'NodeLost 2 n2'
daemon_start 2
state 'cmirrord back' "$all"
signals 'cmirrord back' "$all" "($resync)?"

fence_mode hold
cut 3
lost 3
state 'node lost' '1 2' "${lost[@]}"
signals 'node lost' '1 2' 'NodeLost 3 n3'
state 'no quorum' 3 'M Health=no-quorum' 'Manager '{Quorate,Usable}=false \
	'Manager Warning=.*quorum.*' "${unmerged[@]}" 'M RecoveryWait'{Cause=no-quorum,Reason=.+} \
	"M Members=$(list "$(member 1 lost)" "$(member 2 lost)" "$(member 3)")" \
	Node/{1,2}\ {State=lost,Client=unknown,ProtocolMin=0,ProtocolMax=0}
signals 'no quorum' 3 'NodeLost (1 n1 NodeLost 2 n2|2 n2 NodeLost 1 n1)'
part 'without quorum an action is refused' no_pause 3 TryAgain

fence_mode ok
wait_for 40 'fencing of node 3' fenced 3
state 'node fenced' '1 2' "${lost[@]:3:3}" 'Node/3 State=fenced' \
	"M Members=$(list "$(member 1)" "$(member 2)")"
signals 'node fenced' '1 2' "NodeFenced 3 n3( $resync)?"
heal 3
start 3
episode_mend
dbus_up 3
healthy 3 > "$RIG_DIR/healthy3"
state 'node back' "$all"

on 1 lvremove -y vg/data
state removed "$all" '-M(/.*)?' "Manager Mirrors=$(list)"
signals removed "$all" ''

log_type=core
mirror data 200M -R 512k --mirrorlog core
wait_sync vg/data
for n in $all; do healthy "$n" > "$RIG_DIR/healthy$n"; done
state 'core log' "$all"

on 1 lvremove -y vg/data
dbus_down
[ $failed = 0 ] || die "not all is as it should be"
