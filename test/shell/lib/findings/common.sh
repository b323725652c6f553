# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Runs the scenarios for the rows of lib/report/finding_table.c. Sourced first.
#
# The scenario finding_ID causes a fault, calls `raised`, acts on the advice with `follow` or
# `advises`, and calls `ended`. It finds and leaves the cluster of cluster.sh, and asks node 1.
# CM_FINDINGS="ID..." selects scenarios, and CM_KILLS a sample.
. "$RIG_SRC/test/shell/lib/findings/cluster.sh"
. "$RIG_SRC/test/shell/lib/findings/outputs.sh"
. "$RIG_SRC/test/shell/lib/findings/table.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

# raised REGEX [NODE]: every output has the finding, with such a text and the table's severity.
# NODE also shows it in its own health. A disagreement fails the scenario only at its end.
raised() {
	local row=("$kind" "$severity" "$class" "$@")
	wait_for 60 "the finding $kind" problem_find "$kind" "$1"
	outputs_agree "${row[@]}" || wait_for 15 'one severity' outputs_agree "${row[@]}" ||
		has_disagreed=1
	advice=$(problem_get advice)
	echo "$(problem_get text). Advice: $advice"
}

# advises REGEX: sets `advised` to that part of the advice.
advises() {
	[[ $advice =~ $1 ]] || die "no '$1' in the advice: $advice"
	advised=${BASH_REMATCH[0]}
}

# follow NODE START [SED]: runs the command in the advice that begins with START, and confirms its
# questions. SED fills in placeholders. Sets `output`.
follow() {
	local command status=0
	advises "$2[^;,()]*"
	command=$(sed -E "s/ (there|on .*)\$//; ${3-}" <<< "$advised")
	echo "n$1# $command"
	bg "$1" advice "$(declare -f without_systemd); yes 2>&- | without_systemd $command"
	output=$(bg_wait advice 120) || status=$?
	grep -v '^ok ' <<< "$output" || :
	return $status
}

# consult NODE START REGEX [SED]: likewise for a diagnostic command, which must name the cause.
consult() {
	follow "$1" "$2" "${4-}" || :
	has -E "$3" <<< "$output" || die "'$advised' does not say '$3'"
}

# consult_doctor NODE REGEX: the doctor's complaints that match become the advice.
consult_doctor() {
	follow "$1" 'cmirrorctl doctor' 's/$/ --json/' > /dev/null || :
	advice=$(doctor_complaints <<< "$output" | grep -E "$2") ||
		die "the doctor does not say '$2': $(doctor_complaints <<< "$output")"
	echo "$advice"
}

# Runs in a node.
without_systemd() {
	case "$1 ${2-}" in
	'systemctl start') "$3" ;;
	'systemctl restart') pkill -o -x "$3" && pidwait -x "$3"; "$3" ;;
	'systemctl status') ps -o stat,args -s "$(ps -o sid= "$(< "/run/$3.pid")" | xargs)" ;;
	'journalctl -u') grep "$3" "/host/log/syslog-${HOSTNAME#n}" | tail ;;
	*) "$@" ;;
	esac
}

# ended [VERDICT]: nothing else remains, so a view that is unknown for a moment does not pass.
ended() {
	view_wait 1 verdict "${1:-ok}" 60
	[ $# != 0 ] || wait_for 30 'good health of each node' on_all cmirrorctl health
}

scenario_run() {
	local has_disagreed=0
	read -r _ kind severity class < <(finding_rows "$RIG_SRC" | grep "^$1 ")
	"finding_$1"
	intact data '1 2'
	check_legs vg/data
	extra_remove
	view_wait 1 verdict ok 90
	touch "$RIG_DIR/restored"
	exit $has_disagreed
}

# findings_run ID...: after a failure, the others still run.
findings_run() {
	local id status=0 selected=()
	local wanted=${CM_FINDINGS:-$(sample_rows 3 "$@" | xargs)}
	for id; do [[ " $wanted " != *" $id "* ]] || selected+=("$id"); done
	[ ${#selected[@]} != 0 ] || die "CM_FINDINGS names none of: $*"
	cluster_prepare
	touch "$RIG_DIR/restored"
	for id in "${selected[@]}"; do
		rm "$RIG_DIR/restored" 2> /dev/null || cluster_renew
		echo "== $id, at $SECONDS s"
		# As a condition, it would run without set -e.
		scenario_run "$id" &
		if wait $!; then echo "part: ok $id"; else echo "part: FAILED $id"; status=1; fi
	done
	[ $status = 0 ] || exit 1
	dbus_down
	arrays_remove
}
