#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The installed Prometheus rules, evaluated by promtool: each fires alone and on time, and ends
# with its cause. unit/test_report_legs checks that cmirrorctl prints the metrics that they use.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
make -s -C "$CM_TOP_BUILDDIR/scripts" install DESTDIR="$dir" > /dev/null
rules=$(find "$dir" -name prometheus-alerts.yml)
ok 'the rules are valid' promtool check rules "$rules"

# evaluate SERIES VALUES MINUTE:[ALERT]...: with one value per minute, exactly these alerts fire.
# With unit=h all times are in hours: days of minutes take promtool many seconds.
# shellcheck disable=SC2317 # called through ok
evaluate() {
	local step samples
	cat > "$dir/test.yml" <<-END
		rule_files: ['$rules']
		evaluation_interval: 1$unit
		tests:
		- interval: 1$unit
		  input_series:
		  - { series: 'cmirror_$1', values: '$2' }
		  promql_expr_test:
	END
	for step in "${@:3}"; do
		samples=${step#*:}
		samples=${samples:+"{ labels: '{alertname=\"Cmirror$samples\"}', value: 1 }"}
		cat >> "$dir/test.yml" <<-END
			  - expr: count by (alertname) (ALERTS{alertstate="firing"})
			    eval_time: ${step%:*}$unit
			    exp_samples: [$samples]
		END
	done
	promtool test rules "$dir/test.yml"
}

tested=() unit=m
# fires ALERT SERIES BAD MINUTES: when SERIES has had the value BAD for that long.
fires() {
	tested+=("$1")
	ok "$1: $2" evaluate "$2" "$((!$3))+0x9 $3+0x$4 $((!$3))" \
		9: $((9 + $4)): "$((10 + $4)):$1" $((11 + $4)):
}

fires DaemonDown up 0 1
fires Critical 'problems{severity="critical", class="fault"}' 1 1
fires Unknown 'problems{severity="unknown", class="fault"}' 1 5
fires Warning 'problems{severity="warning", class="fault"}' 1 1
fires Warning 'problems{severity="warning", class="risk"}' 1 1
fires RoutineOverdue 'problems{severity="warning", class="routine"}' 1 240
unit=h fires ScrubPartial scrub_skipped_bytes 1 240

tested+=(LegFlapping MetricsStale ScrubOverdue)
unit=h ok 'ScrubOverdue: 47 days after the last scrub' evaluate scrub_finished_timestamp_seconds \
	"-$((40 * 86400 - 3540))+0x169 $((170 * 3600))" 168: 169:ScrubOverdue 170:
ok 'LegFlapping: the third failure within an hour' evaluate 'mirror_leg_state{state="failed"}' \
	'0 1 0 1 0 1 0+0x70' 4: 6:LegFlapping 70:
ok 'MetricsStale: the file is no longer written' evaluate collected_timestamp_seconds \
	'0+60x9 600+0x9 1200' 15: 18:MetricsStale 20:
is 'every rule is tested' "$(printf '%s\n' "${tested[@]}" | sort -u)" \
	"$(sed -n 's/.*alert: Cmirror//p' "$rules" | sort)"
tap_done
