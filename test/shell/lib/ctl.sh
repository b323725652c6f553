# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What cmirrorctl says. After aux.sh.

# ctl_get NODE FILTER: by jq, of the first mirror in status --json; $all is the whole.
ctl_get() { on "$1" cmirrorctl status --json | jq -rc ". as \$all | .mirrors[0] | $2"; }
ctl_is() { [ "$(ctl_get "$1" "$2")" = "$3" ]; }
ctl_wait() { wait_for "${4:-30}" "$2 = $3 on node $1" ctl_is "$1" "$2" "$3"; }
ctl_must() { ctl_is "$@" || die "node $1: $2 is $(ctl_get "$1" "$2"), not $3"; }
ctl_events() { ctl_get "$1" '[$all.events[] | .kind + (.node // "" | tostring)] | join(" ")'; }

# ctl_says NODE STATUS PATTERN ARGUMENTS...: it ends so, and one of its lines matches.
ctl_says() {
	local status=0
	ctl_said=$(on "$1" env LC_ALL=C cmirrorctl "${@:4}" 2>&1) || status=$?
	[ $status = "$2" ] && has -E -e "$3" <<< "$ctl_said" ||
		die "cmirrorctl ${*:4}: status $status, and not $2 with '$3': $ctl_said"
}

# ctl_screen NODE COLUMNS ROWS COMMAND: what a terminal of that size gets.
ctl_screen() {
	on "$1" "LC_ALL=C.UTF-8 TERM=xterm script -qec 'exec < /dev/null
		stty -F /dev/tty cols $2 rows $3; $4' /dev/null"
}

# ctl_picture NAME NODE ARGUMENTS: no line is wider than its terminal. With CM_PICTURES=FOLDER they
# are kept, for cat(1) in a terminal of that width and 40 rows.
ctl_picture() {
	local columns file widest
	for columns in 80 160; do
		file=${CM_PICTURES:-$RIG_DIR}/$1.$columns
		ctl_screen "$2" $columns 40 "cmirrorctl $3" > "$file" || [ $? = 3 ]
		widest=$(sed -e 's/\x1b\[[0-9;]*H/\n/g; s/\x1b\[[0-9;?]*[a-zA-Z]//g' "$file" |
			LC_ALL=C.UTF-8 wc -L)
		[ "$widest" -le $columns ] && [ "$widest" -gt 20 ] ||
			die "cmirrorctl $3: $widest columns of $columns: $(cat "$file")"
	done
}
