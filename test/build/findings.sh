#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every row of the table of findings has a case on the host, and a scenario that a shell test runs.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
. "$CM_TOP_SRCDIR/test/shell/lib/findings/table.sh"
cd "$CM_TOP_SRCDIR" || exit 1

# is_complete ID FILE...: one of the files has a scenario with all three steps.
is_complete() {
	sed -n "/^finding_$1() {/,/^}/p" "${@:2}" < /dev/null | awk '{ printf "%s ", $1 }' |
		grep -qE ' raised .*\<(advises|follow|consult|consult_doctor) .*\<ended '
}

scenarios_of() { # TEST
	local id files
	mapfile -t files < <(grep '^\. ' "$1" | grep -o 'test/shell/lib/findings/.*\.sh')
	sed -z 's/\\\n//g' "$1" | sed -n 's/^findings_run //p' | xargs -n 1 | while read -r id; do
		! is_complete "$id" "${files[@]}" || echo "$id"
	done
}

# test_finding_views does not count, because it makes up its findings.
without_host_case() {
	local id kind
	sed -nE 's/^\tROW\((\w+), "([^"]+)".*/\1 \2/p' lib/report/finding_table.c |
		while read -r id kind; do
			grep -qE "\<FINDING_$id\>" test/unit/test_{node_rules,*_findings}.c ||
				grep -q "\"$kind " test/unit/test_vg_findings.c ||
				grep -qE "(verdict|setup_is|shows)\(\".*[ ']${kind}[ '\"]" \
					test/unit/test_overview.c || echo "$kind"
		done
}

rows=$(finding_rows . | cut -d' ' -f1)
mapfile -t tests < <(grep -l '^findings_run ' test/shell/[0-9]*.sh)
tested=$(for test in "${tests[@]}"; do scenarios_of "$test"; done)

is 'all rows of the table are read' "$(wc -l <<< "$rows")" \
	"$(grep -v '^#define' lib/report/finding_table.c | grep -c '\<ROW(')"
is 'a test raises each, acts on its advice and sees it end' "$(grep -vxF "$tested" <<< "$rows")" ''
is 'a host test raises each from recorded facts' "$(without_host_case)" ''
is 'each scenario has a row' "$(grep -vxF "$rows" <<< "$tested")" ''
is "cmirrorctl(8) has each kind of the doctor" \
	"$(sed -nE 's/^\tDOCTOR\(\w+, "([^"]+)".*/\1/p' lib/report/finding_table.c |
		grep -vxFf <(sed 's/\\f[BIPR]//g; s/\\-/-/g' man/cmirrorctl.8 |
			tr -cs 'a-z0-9-' '\n'))" ''
tap_done
