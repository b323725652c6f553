# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Compares what the status interfaces say about one finding. SEVERITY is a word of the table.
. "$RIG_SRC/test/shell/lib/dbus.sh"

problem_file=$RIG_DIR/log/problem
declare -A plugin_status=([warning]=1 [critical]=2 [unknown]=3)

problem_select() { # problem_select KIND REGEX < VIEW
	jq -ce --arg kind "$1" --arg text "$2" '{ health } +
		first(.problems[], .notices[] |
			select(.kind == $kind and (.text | test($text)))) // null'
}

# problem_find KIND REGEX: keeps it, and the health of its view, for problem_get KEY.
problem_find() {
	local view problem
	view=$(on 1 cmirrorctl cluster --json) || return
	problem=$(problem_select "$@" <<< "$view") ||
		{ sleep 1; check_say "the view has $(jq -c .problems <<< "$view")"; return; }
	echo "$problem" > "$problem_file"
}
problem_get() { jq -r ".$1" "$problem_file"; }

cluster_health_agrees() { # SEVERITY REGEX
	local said status=0
	said=$(on 1 cmirrorctl health --cluster) || status=$?
	[[ $(grep -E "^${1^^}: .*($2)" <<< "$said") == *"Advice: $(problem_get advice)"* &&
	   $status == "${plugin_status[$(problem_get health)]}" ]] ||
		check_say "health --cluster, status $status: $said"
}

node_health_agrees() { # SEVERITY REGEX NODE
	local said worst status=0
	said=$(on "$3" cmirrorctl health) || status=$?
	read -r _ worst _ <<< "${said,,}"
	[[ $(grep -cE "^(CMIRROR ${1^^} -|${1^^}:) .*($2)" <<< "$said") != 0 &&
	   $status == "${plugin_status[$worst]}" ]] ||
		check_say "health on node $3, status $status: $said"
}

metrics_agree() { # KIND SEVERITY CLASS
	local said
	said=$(on 1 cmirrorctl stats --openmetrics | grep ^cmirror_problems)
	has "{kind=\"$1\",severity=\"$2\",class=\"$3\"} [1-9]" <<< "$said" ||
		check_say "the metrics: $said"
}

bus_agrees() { # KIND SEVERITY REGEX
	local view
	view=$(on 1 busctl -j call "$NAME" "$TOP/Manager" "$NAME.Manager" GetClusterView |
		jq -r '.data[0]')
	[ "$(problem_select "$1" "$3" <<< "$view" | jq -r .severity)" = "$2" ] ||
		check_say "D-Bus: $(jq -c .problems <<< "$view")"
}

doctor_complaints() {
	jq -r '.findings[] | select(.verdict == "warning" or .verdict == "problem") |
		"\(.verdict) \(.check): \(.text); \(.cure);"'
}

# Once the doctor has a problem in its own words, it omits the faults of the view.
doctor_agrees() { # SEVERITY REGEX NODE
	local said worst wanted=warning
	[ "$1" != critical ] || wanted=problem
	said=$(on "$3" cmirrorctl doctor --json | doctor_complaints)
	worst=$(grep -E "$2" <<< "$said" | cut -d' ' -f1 | sort | sed -n 1p)
	if has ^problem <<< "$said"; then
		[ "$(problem_get health)" = critical ] && [ "${worst:-problem}" = $wanted ]
	else
		[ "$worst" = $wanted ]
	fi || check_say "the doctor on node $3, for $1 in a $(problem_get health) view: $said"
}

# A notice is named, but changes no exit status.
notice_agrees() { # REGEX
	local said
	said=$(on 1 cmirrorctl health --cluster) && has -E "^NOTICE: .*($1)" <<< "$said" ||
		check_say "health --cluster: $said" || return
	said=$(on 1 cmirrorctl doctor) && has -E "^notice .*($1)" <<< "$said" ||
		check_say "the doctor: $said" || return
	doctor_agrees ok "$1" 1
}

outputs_agree() { # KIND SEVERITY CLASS REGEX [NODE]
	problem_find "$1" "$4" || return
	[ "$(problem_get severity) $(problem_get class)" = "$2 $3" ] ||
		check_say "the view: $(< "$problem_file")" || return
	[ "$2" != ok ] || { notice_agrees "$4"; return; }
	cluster_health_agrees "$2" "$4" && metrics_agree "$1" "$2" "$3" &&
		bus_agrees "$1" "$2" "$4" &&
		{ [ $# = 4 ] || node_health_agrees "$2" "$4" "$5"; } &&
		case $1 in
		no-vg | vg-stopped) doctor_agrees "$2" 'locks of VG .* are not started' 1 ;;
		*) doctor_agrees "$2" "$4" "${5:-1}" ;;
		esac
}
