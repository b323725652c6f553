#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What the documents name is there: files, other documents, sections of manual pages. And no
# command stands in a block of one unless a test types it, or it runs tests itself.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
cd "$CM_TOP_SRCDIR" || exit 1
export LC_ALL=C

# Made by a build, or a name for many.
not_files='^(test/(logs|sim/sim|.*[A-Z]{4}.*)|kmod/(ko|cmk_compat\.h))'

# is_there PATH: as it is, or as the beginning of names (test/shell/25, tools/cmlvm).
is_there() { compgen -G "$1*" > /dev/null; }

paths_missing() {
	local path folders='base|daemons|doc|kmod|lib|man|scripts|test|tools'
	grep -oP "(?<![\w/.-])($folders)/[\w./*-]*[\w*]" "$1" |
		grep -Ev "$not_files" | sort -u | while read -r path; do
		is_there "$path" || is_there "test/shell/$path" || echo "$path"
	done
}

documents_missing() {
	local name
	for name in $(grep -oP '(?<![\w/}-])[a-z-]+\.md\b' "$1" | sort -u); do
		[ -e "doc/$name" ] || [ -e "doc/internals/$name" ] || echo "$name"
	done
}

# cmirror(7), WHAT LVS SHOWS; administration.md, "The cluster"
sections_missing() {
	local page title
	grep -oP '[\w.-]+\(\d\), [A-Z]{3,}( [A-Z]+)*\b' "$1" | while IFS=, read -r page title; do
		page=${page%)}
		grep -qsE "^\.SH \"?${title# }" "man/${page/(/.}" || echo "$page),$title"
	done
	grep -oP '[a-z-]+\.md, "[^"]+"' "$1" | tr -d '"' | while IFS=, read -r page title; do
		grep -qsE "^#+$title" doc/{,internals/}"$page" || echo "$page,$title"
	done
}

# The lines of its indented blocks that are commands, and not of those that run tests.
commands_of() {
	sed -n 's/^    \([A-Z_]*=\('\''[^'\'']*'\''\|[^ ]*\) \)*//p' "$1" |
		grep -E '^(\./|apt|(make|systemctl|modprobe|dkms|(lv|vg|pv)[a-z]+|cmirrorctl) )' |
		grep -Ev '^make (check|fuzz)\b'
}

for doc in README.md CONTRIBUTING doc/*.md doc/internals/*.md; do
	is "$doc names files that are there" "$(paths_missing "$doc"; documents_missing "$doc")" ''
	is "and sections" "$(sections_missing "$doc")" ''
	if grep -qx '```console' "$doc"; then
		ok "a test types it" grep -qE "typed_document .*/$doc\"" test/shell/7*.sh
	fi
	case $doc in
	doc/module.md) # test/packages/by-hand.sh
		left=$(commands_of <(sed '/^## Building and loading/,/^#/d' "$doc"))
		;;
	*) left=$(commands_of "$doc") ;;
	esac
	is "no command in it is left untyped" "$left" ''
done
tap_done
