# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes of a mirror while all nodes write to it. Sourced after aux.sh and faults.sh.
#
# fault_change COMMAND...: node 1 has it done, and it succeeds. fault_change_killed VICTIM PHASE MS
# COMMAND...: somebody dies in the middle of it; whatever came of it, metadata and tables agree
# afterwards. Both for `episode`.
#
# VICTIM: leader, other	the node that was asked, another one: power off
#         clvmd1, clvmd2	clvmd there, with its workers going on
#         workers1, workers2	clvmd there, and every worker
#         holder1, holder2	the worker there that holds the mirror, alone
#         cmirrord1, cmirrord2	cmirrord there
#         commit1	the one with the VG's lock

change_verb=change # of clvmd's workers

fault_change() {
	on 1 "$@"
}

# The end of a node: at once, from inside. The worker with the VG's lock is started only when all
# are prepared; and late in a change a worker may have ended by itself, which is said.
victim_command() { # victim_command VICTIM PHASE:MS
	local kill='chrt -f 1 pkill -KILL' # the victim does not go on while it is looked for
	case $1,$2 in
	commit*,prepared:*)
		echo "until $(victim_command "$1" -); do :; done"
		return ;;
	commit*,suspended:[1-9]* | commit*,committed:* | commit*,resumed:* | holder*,resumed:*)
		echo "$(victim_command "$1" -) || echo 'it had ended by then'"
		return ;;
	esac
	case $1 in
	leader | other) echo 'echo 1 > /proc/sys/kernel/sysrq; echo o > /proc/sysrq-trigger' ;;
	clvmd*) echo "$kill -o -x clvmd; sleep 3; clvmd" ;;
	cmirrord*) echo 'kill -KILL $(cat /run/cmirrord.pid); sleep 1; cmirrord' ;;
	workers*) echo "$kill clvmd; sleep 3; clvmd" ;;
	holder*) echo "$kill -f '^clvmd --worker $change_verb'" ;;
	commit*) echo "$kill -f '^clvmd --worker commit'" ;;
	esac
}
victim_node() {
	case $1 in leader | *1) echo 1 ;; *) echo 2 ;; esac
}

fault_change_killed() { # fault_change_killed VICTIM PHASE MS COMMAND...
	local victim=$1 phase=$2 ms=$3 node before start_ms
	shift 3
	node=$(victim_node "$victim") before=$(fencings "$node") start_ms=$(now_ms)
	bg "$node" victim env ATPHASE_VERB=$change_verb atphase vg-data "$phase" "$ms" \
		sh -c "$(victim_command "$victim" "$phase:$ms")"
	bg 1 change "$@"
	case $victim in
	leader | other)
		wait_for 60 "fencing of node $node" fenced_since "$node" "$before"
		! alive "$node" || crash "$node"
		dead="$dead $node"
		fencing_ms=$(($(now_ms) - start_ms))
		;;
	*) fencing_ms=$((5000 * RIG_EMULATED)) ;;
	esac
	bg_wait victim 100 || [[ $victim = leader || $victim = other ]] || die "nobody was killed"
	bg_wait change 200 || :
}

# monitoring 0|1: repairs that nobody asks for, by lvm.conf. A script that sets 0 sets 1 again.
monitoring() { on_all "sed -i 's/monitoring = ./monitoring = $1/' /etc/lvm/lvm.conf"; }

# said_count NODE TEXT: how often it is in the journal. said_more NODE TEXT COUNT: more often now?
said_count() { grep -c "$2" "$RIG_DIR/log/syslog-$1" || true; }
said_more() { [ "$(said_count "$1" "$2")" -gt "$3" ]; }

worker2_signal() { on 2 "pkill -$1 -f '^clvmd --worker change'"; }

# ready_held COMMAND...: begun by node 1 as the job `change`, until nodes 1 and 2 are ready for it.
# Node 3 follows after `ready_release`.
ready_held() {
	local n ready=()
	for n in 1 2; do ready[n]=$(said_count $n 'change vg/data: ready'); done
	on 3 pkill -STOP -o -x clvmd
	bg 1 change "$@"
	for n in 1 2; do
		wait_for 60 "node $n to be ready" said_more $n 'change vg/data: ready' "${ready[n]}"
	done
}
ready_release() { on 3 pkill -CONT -o -x clvmd; }

# change_held COMMAND...: the same, until node 1 has suspended the mirror.
# Node 2 is ready, and follows after `worker2_signal CONT`.
change_held() {
	local suspended
	suspended=$(said_count 1 'change vg/data: done')
	ready_held "$@"
	worker2_signal STOP
	ready_release
	wait_for 60 "node 1 to suspend it" said_more 1 'change vg/data: done' "$suspended"
}

# A table without device numbers, and whichever client the node has. `nosync` is for who founds a
# core log; a node that ends a change alone, or comes later, must not say it (work_change.c).
table_shape() {
	get_table "$1" "$2" | sed -E 's/[0-9]+:[0-9]+/D/g
		s/ userspace [0-9]+ (\S+) integrated_flush clustered-/ \1 /
		s/ cmirror-(disk|core) [0-9]+ (\S+)/ \2 \1/
		s/( core [0-9]+) nosync/\1/'
}

# check_tables VG/LV: every node runs what the metadata say: length, legs, kind of log.
check_tables() {
	local n sectors type legs log want table
	read -r sectors type legs log <<< "$(on "$(first_node)" lvs --noheadings --nosuffix \
		--units s -o lv_size,segtype,stripes,mirror_log "$1")"
	log=${log:+disk}
	want="^0 $sectors mirror .* ${log:-core} .* $legs( D 0){$legs} "
	[ "$type" = mirror ] || want="^0 $sectors $type "
	for n in $(rig_live); do
		table=$(table_shape "$n" "$1")
		[[ $table =~ $want ]] || check_say "$1 on node $n is not $want: $table" || return 1
	done
	[ "$(for n in $(rig_live); do table_shape "$n" "$1"; done | sort -u | wc -l)" = 1 ] ||
		check_say "the nodes have different tables of $1"
}

# step COMMAND...: by node 1, and then everybody has what the metadata say.
step() {
	echo "$*"
	on 1 "$@"
	check_tables vg/data
}
in_sync() { check_synced vg/data || die "$1 has cost a copy"; }

# writers_end DEV: when they have ended, nothing is lost.
writers_end() {
	local n
	writers_wait 120
	for n in $(sort -u "$RIG_DIR/writers"); do writers_check "$n" "$1"; done
	rm "$RIG_DIR/writers"
}

# writers_stop DEV: they have waited for a lost disk; they go on, end now, and nothing is lost.
writers_stop() {
	sleep 2
	on_each "$(sort -u "$RIG_DIR/writers")" pkill -TERM -x verify
	writers_end "$1"
}

# writers_good DEV: the writers, which have gone on over all changes, end now; none was kept waiting
# for a change, and nothing is lost.
writers_good() {
	local n
	writers_finish "$(rig_ids)"
	writers_latency_check "$(rig_ids)" 5000
	for n in $(rig_ids); do writers_check "$n" "$1"; done
}

# first_pv NODE VG/LV: where the first leg of a mirror begins.
first_pv() {
	local leg
	leg=$(get_lv "$1" "$2" devices | tr -d "[]")
	get_lv "$1" "${2%/*}/${leg%%(*}" devices | sed 's/(.*//'
}

# check_swept: no LV and no device is left that is called like a part of a mirror, and is none.
check_swept() {
	local left
	left=$(on "$(first_node)" lvs --noheadings -o lv_name vg 2>&1
		on_all dmsetup info -c --noheadings -o name -S open=0)
	left=$(grep -E '_(newl[eo]g|mimage|mlog)|Inconsistent' <<< "$left") || return 0
	check_say "left behind:" $left
}
