#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# `! command` never ends a script under `set -e`, so as a check it cannot fail. Use `fails`.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
cd "$CM_TOP_SRCDIR" || exit 1

# The rig sets -e for its scripts, which the linter has to be told. The status of the last line is
# lost too.
negations() {
	{ sed '1s/.*/set -e/' "$1" && echo :; } |
		shellcheck --norc --shell=bash --include=SC2251 --format=gcc - | sed "s|^-|$1|"
}

# The linter is slow. It gets only files with a negation that is not plainly followed by || or &&.
read -r suspect << 'END'
(^|[;{]|\b(do|then|else))\s*! (?!([^;(){}#'"\\[]|'[^']*'|"[^"(\\]*")*(\|\||&&))
END
count() { negations <(echo '#!/bin/bash'; grep -P "$suspect" <<< "$1") | wc -l; }

is 'a bare negation is found' "$(count '! false')" 1
is 'also in a loop' "$(count 'for _ in 1; do ! false; :; done')" 1
is 'or with a quoted operator' "$(count '! sh -c "false || false"')" 1
is 'or after one that is used' "$(count '! false || exit; ! false')" 1
is 'one whose status is used is not' "$(count '! false || exit; f() { ! false; }')" 0
is 'no test has one' "$(grep -rlP "$suspect" --include='*.sh' test |
	while read -r file; do negations "$file"; done)" ''
is 'none negates a command on several nodes, which holds if it fails on one' \
	"$(grep -rnE "(!|fails) on_(all|each \S+) ['\"]" test/shell)" ''
tap_done
