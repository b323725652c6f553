#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Items of test/all that name their sources ("# sources:") name all of them: what their programs
# were built from, by the compiler's own notes, is in their key (scripts/results).
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
top=$CM_TOP_SRCDIR build=$CM_TOP_BUILDDIR
files=$(mktemp) || exit 1
trap 'rm -f "$files"' EXIT

# Which .d belongs to NAME.c, outside of test/KINDS.
declare -A notes
while read -r path; do
	notes[$(basename "$path" .d)]+="$path "
done < <(find "$build"/{base,lib,daemons,tools,test/lib} -name '*.d')

# The .d of every object in these programs of one folder; archives give only what is needed. Two
# tests may have files of one name: the program's own folder comes first. What has none is of libc.
objects() {
	local file folder
	folder=$(dirname "$1")
	readelf -sW "$@" | awk '$4 == "FILE" && sub(/\.c$/, "", $8) { print $8 }' | sort -u |
		while read -r file; do
			if [ -e "$folder/$file.d" ]; then
				echo "$folder/$file.d"
			else
				printf '%s' "${notes[$file]:-}" | tr ' ' '\n'
			fi
		done
}

# The files of the tree that these objects were made from, and what says how: the Makefile.in beside
# each .c, and what test/Makefile.in includes.
read_by_compiler() {
	objects "$@" | xargs cat | tr -s ' \\:' '\n' | sed -E "s|^$top/||; s|^(\.\.?/)+||" |
		grep '^[^/].*\.[ch]$' | grep -vx 'config\.h' | sort -u > "$files"
	cat "$files"
	sed -n 's|/[^/]*\.c$||p' "$files" | sort -u | while read -r folder; do
		[ ! -e "$top/$folder/Makefile.in" ] || echo "$folder/Makefile.in"
	done
	sed -n 's|^include .(top_srcdir)/||p' "$top/test/Makefile.in"
}

# Our scripts that FILE... name, and those that these do.
scripts_of() {
	local name
	for name in $(grep -ohE 'scripts/[a-z]+(-[a-z]+)*(\.[a-z]+)?' "$@"); do
		[ -f "$top/$name" ] && [[ $seen != *" $name "* ]] || continue
		seen+="$name "
		echo "$name"
		scripts_of "$top/$name"
	done
}

# built_from KIND: what the programs of test/KIND are made of, or the module.
built_from() {
	case $1 in
	sim) read_by_compiler "$build/test/sim/sim" ;;
	unit | abi | trace | fleet | hub)
		mapfile -t programs < <(find "$build/test/$1" -name 'test_*' ! -name '*.*')
		read_by_compiler "${programs[@]}"
		;;
	kmod)	# tidy: it includes nothing else
		(cd "$top" && echo VERSION && find kmod -name '*.[chS]' -o -name '*.in' \
			-o -name Kbuild -o -name '*.sh') ;;
	*) echo "a test of test/$1 may run anything" ;;
	esac
}

count=0
for item in $(grep -l '^# sources: ' "$top"/test/all/*.sh); do
	name=$(basename "$item" .sh)
	seen=' '
	needed=$({
		for kind in $(sed -n 's/^# uses: //p' "$item"); do built_from "$kind"; done
		scripts_of "$item"
	} | sort -u)
	is "$name: sources that it does not name" \
		"$(comm -23 <(echo "$needed") <("$top/scripts/results" files "$name" | sort))" ''
	ok "$name: $(wc -l <<< "$needed") files are needed" test "$(wc -l <<< "$needed")" -gt 15
	count=$((count + 1))
done
ok "$count items name their sources" test "$count" -gt 0
tap_done
