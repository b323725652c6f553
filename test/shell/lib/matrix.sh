# shellcheck shell=bash disable=SC2016 # the node expands the commands
# SPDX-License-Identifier: GPL-2.0-only
# The command matrix: each row of test/shell/matrix, typed on node 1, for each place and state of a
# mirror. It has its effect with the data intact, or is refused with nothing changed.
# What it allocates keeps the legs apart, and stays off an offline array.
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

places='shared exclusive elsewhere inactive'
# Node 3 stays down, so that comes last.
states=(healthy stale away offline moving full snapshot merging down)
arrays=(a b c d e)
fates=() commands=() effects=() undos=() befores=() routines=()
declare -A of_plain=()
lvm=lvm v='' slow='' serial=0 done_count=0 refused_count=0 failed_count=0

changes_no_vg() { :; }
row() {
	fates+=("$1") commands+=("$2") effects+=("$3") undos+=("${4-}")
	befores+=("${before-}") routines+=("${routine-}")
}
. "$RIG_SRC/test/shell/matrix"

in_node() {
	on "$1" "v=$v lvm=$lvm slow='$slow' state=$state
		. /src/test/shell/lib/matrix-node.sh; ${*:2}"
}

# ---- a mirror in $place and $state; its data is $word ----

state_enter() {
	case $state in
	stale) on "$owner" cmirrorctl leg offline /dev/mapper/a "$v/m" ;;
	away) array_fail a ;;
	offline) on "$owner" cmirrorctl leg offline /dev/mapper/a ;;
	moving) in_node "$owner" 'cmirrorctl resync pause $v/m && pvmove -b -n m $a $c' ;;
	full) in_node "$owner" leave_one_extent ;;
	snapshot | merging) in_node "$owner" 'lvcreate -s -m0 -L4m -n s $v/m $c' ;;
	esac
	word=new
	if [ "$state" = merging ]; then
		word=old slow="0 $array_sectors linear /dev/ubdc $array_offset"
		in_node "$owner" scatter
		# Only writes to the extents are slow, not those to the metadata.
		local extents="/dev/ubdc $((array_offset + 2048))"
		on_all "printf '%s\n' '0 2048 linear /dev/ubdc $array_offset' \
			'2048 $((array_sectors - 2048)) delay $extents 0 $extents 400' |
			dmsetup load c && dmsetup resume --noflush --nolockfs c"
		in_node "$owner" 'udevadm settle; lvconvert --merge -b $v/s'
	else
		in_node "$owner" fill new
	fi
	[[ $state != @(stale|away|offline) ]] ||
		wait_for 60 'the stale mark' in_node 1 'is m lv_tags "*cmirror_stale*"'
}

mirror_set_up() {
	local mode=ey
	v=v$((++serial)) owner=1 slow=''
	[ "$place" != elsewhere ] || owner=2
	[[ $place != @(shared|elsewhere) || $state = merging ]] || mode=ly
	in_node 1 'vgcreate -y --shared -s2m $v $a $b $c $d'
	[[ $place != @(shared|elsewhere) ]] || on 2 vgchange --lock-start "$v"
	in_node "$owner" "\$lvm lvcreate -y --type mirror -m1 -a$mode -L4m --addtag data -n m" \
		'$v $a $b && fill old && until in_sync; do sleep 0.2; done'
	[ "$place" != shared ] || on 2 lvchange -aly "$v/m"
	state_enter
	[ "$place" != inactive ] || in_node 1 'udevadm settle; $lvm lvchange -an $v/m'
}

mirror_tear_down() {
	[ "$v" ] || return 0
	[ "$state" != merging ] || array_restore c
	[ "$state" != moving ] || in_node "$owner" 'pvmove --abort' || :
	[[ $place != @(shared|elsewhere) ]] ||
		in_node 2 'vgchange -aln $v && vgchange --lock-stop $v' || :
	in_node 1 'for vg in $(report vgs vg_name); do
			$lvm vgchange -aln $vg; vgremove -ff $vg || vgchange --lock-stop $vg
		done
		for disk in /dev/ubd[a-e]; do
			dd if=/dev/zero of=$disk bs=4k seek=1024 count=2 oflag=direct status=none
		done'
	[ "$state" != away ] || array_restore a
	v='' seen=''
}

# ---- one cell; sets $verdict ----

snapshot_take() {
	in_node 1 'layout | tee /tmp/layout'
	[ "$place $state" = 'inactive merging' ] || in_node 1 devices	# clvmd activates that
	[[ $place != @(shared|elsewhere) ]] || in_node 2 devices
}

# data_check [ROW]. An inactive mirror is activated, and legs are compared, if ROW can affect them.
data_check() {
	local sync=''
	if [[ $1 && ${fates[$1]}${commands[$1]} =~ ^spent|^back|\$v[/\ ][ms]|vgc[fh].*-[fu] ]]; then
		[[ $state = @(stale|away|offline|moving|merging) ||
		   ${commands[$1]} = *pv@(create|remove)* ]] || sync=1
	elif [[ $place = inactive && $state != merging ]]; then
		in_node 1 reads "$word" '$b' 1
		return
	fi
	# Without a leg and a node, only the administrator knows that the other leg is current.
	[[ ! $1 || "$place $state ${commands[$1]}" != 'inactive down pv'@(create|remove)* ]] ||
		in_node 1 'cmirrorctl force-activate --yes $v'
	in_node "$owner" holds "$word" $sync
}

plain_compare() {
	local key="$place $1" got
	[[ $state = healthy && $place = @(exclusive|inactive) ]] || return 0
	[[ $place != inactive || ${commands[$1]} != *--splitmirrors* ]] || return 0	# LVM cannot
	got="$2 $(in_node 1 devices | sed -E '/_m(image|log)|:.+:/d' | xargs)"
	# LVM's pvmove leaves an inactive LV active. Every release deactivates it again.
	[[ "$lvm $place ${commands[$1]}" != 'lvm.plain inactive pvmove'* ]] || got="$2 "
	[ "$lvm" = lvm ] || of_plain[$key]=$got
	[ "${of_plain[$key]}" = "$got" ] ||
		verdict="FAILED: gives '$got', and plain LVM '${of_plain[$key]}'"
}

success_check() {
	verdict='done'
	[ "${fates[$1]}" != back ] || word=old
	[ "$lvm" != lvm ] || in_node 1 "${effects[$1]}" || verdict='FAILED: no effect'
	[ "$lvm" != lvm ] || in_node 1 is_well_placed || verdict='FAILED: wrong placement'
	plain_compare "$1" 0
	[ ! "${undos[$1]}" ] || in_node 1 run "${undos[$1]}" || is_spent=1
	[[ ${fates[$1]} = gone || $lvm != lvm ]] || data_check "$1" || verdict='FAILED: wrong data'
	[ "${fates[$1]}" = stays ] || is_spent=1
	seen=''
}

# A command that follows the paused move gets to its end.
move_resume_later() {
	local is_following=(on 1 grep -qE '(Moved|Converted): ' /tmp/said)
	on 1 ': > /tmp/said'
	rm -f "$RIG_DIR/ended"
	until [ -e "$RIG_DIR/ended" ]; do
		if "${is_following[@]}"; then on "$owner" cmirrorctl resync resume "$v/m" || :; fi
		sleep 1
	done &
	resumer=$!
}
move_resume_cancel() { : > "$RIG_DIR/ended" && wait "$resumer"; }

cell_run() {
	local status=0
	[ ! "${befores[$1]}" ] || in_node 1 "\$lvm ${befores[$1]}" || die "${befores[$1]} failed"
	[[ ${befores[$1]} != vgcreate* ]] || is_spent=1
	[ "${seen-}" ] || seen=$(snapshot_take)
	[[ $state != moving || ${commands[$1]} != *' -i1 '* ]] || move_resume_later
	in_node 1 run "${commands[$1]}" || status=$?
	[[ $state != moving || ${commands[$1]} != *' -i1 '* ]] || move_resume_cancel
	[ $status != 0 ] || { success_check "$1"; return; }
	verdict=refused
	plain_compare "$1" $status
	[[ $lvm != lvm || " ${routines[$1]} " != *" $state "* ]] || verdict='FAILED: refused'
	[[ $status = [35] ]] || verdict="FAILED: exit code $status"
	# A merge ends by itself.
	if [ "$state" != merging ] || in_node 1 is s origin m; then
		diff <(echo "$seen") <(snapshot_take) || verdict='FAILED: refused, with a change'
	fi
	data_check '' || verdict='FAILED: refused, with wrong data'
}

# cells_run ROW...: in $place and $state.
cells_run() {
	local nr is_spent verdict log=$RIG_DIR/cell
	for nr; do
		[[ ${commands[nr]} != *'$v/s'* || $state = @(snapshot|merging) ]] || continue
		[ "$v" ] || mirror_set_up > "$RIG_DIR/log/set-up" 2>&1
		is_spent=''
		cell_run "$nr" > "$log" 2>&1
		echo "$place, $state: $lvm ${commands[nr]}: $verdict"
		case $lvm/$verdict in
		lvm/done) done_count=$((done_count + 1)) ;;
		lvm/refused) refused_count=$((refused_count + 1)) ;;
		lvm/*) failed_count=$((failed_count + 1)) ;;
		esac
		[[ $verdict != FAILED* ]] || { is_spent=1; sed 's/^/    /' "$log"; }
		[ "$verdict" != refused ] || sed -n '/WARNING/d; s/^/  /p; q' "$log"
		[ "$state" != merging ] || in_node 1 is s origin m || is_spent=1
		[ "$state" != moving ] || in_node 1 'is m lv_tags "*cmirror_move*"' || is_spent=1
		[ ! "$is_spent" ] || mirror_tear_down > "$RIG_DIR/log/tear-down" 2>&1
	done
	mirror_tear_down > "$RIG_DIR/log/tear-down" 2>&1
}

# The reference. clvmd must activate no mirror by itself.
plain_cells_run() {
	healing_pause 1
	lvm=lvm.plain cells_run "$@"
	healing_resume 1
}

# matrix_run COUNT: that many rows at random for each place and state, or "all".
# CM_PLACES, CM_STATES and the regular expression CM_ROWS select cells. CM_KILLS samples states.
matrix_run() {
	local nr rows array
	for array in "${arrays[@]}"; do array_create "$array"; done
	on 1 'pgrep -x lvmpolld > /dev/null || lvmpolld'
	for state in ${CM_STATES:-$(sample_rows 3 "${states[@]}")}; do
		[ "$state" != down ] || crash_fenced 3
		for place in ${CM_PLACES:-$places}; do
			[ "$place $state" != 'shared merging' ] || continue	# impossible
			[ "$place $state" != 'inactive moving' ] || continue	# clvmd ends that
			rows=()
			for nr in "${!commands[@]}"; do
				[[ ${commands[nr]} =~ ${CM_ROWS:-.} ]] || continue
				[[ $1 != all ]] && ((RANDOM % ${#commands[@]} >= $1)) ||
					rows+=("$nr")
			done
			[[ $state != healthy || $place != @(exclusive|inactive) ]] ||
				plain_cells_run "${rows[@]}"
			cells_run "${rows[@]}"
		done
	done
	echo "$done_count cells done, $refused_count refused, $failed_count failed"
	((done_count + refused_count && !failed_count)) || die 'not every cell has passed'
	arrays_unmap
}
