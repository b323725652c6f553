#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The manual, as make install leaves it: every program and unit has a page, that page has every
# option, and no page refers to one of ours that is not there.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
export LC_ALL=C
ours='\b(cmirror[a-z.-]*|clvmd|csnapd|cmlvm|lvm\.cmirror|dm-log-cmirror|'
ours+='org\.cmirror\.[A-Za-z0-9.]*)\([1-8]\)'

ok 'make install' make -s -C "$CM_TOP_BUILDDIR" install DESTDIR="$dir/root"
mkdir "$dir/text"

# lacks PAGE WORD...: those that it does not have. -a is not in --all, nor --all in --allow.
lacks() {
	local word
	for word in "${@:2}"; do
		grep -qsE -- "(^|[^[:alnum:]_-])$word(\$|[^[:alnum:]_-])" "$dir/text/$1" ||
			echo "$word"
	done
}

# dangling FILE: its references to pages of ours that are not there. The package has one more.
dangling() {
	local page
	for page in $(grep -oE "$ours" "$1" | sed 's/(\(.\))/.\1/' | sort -u); do
		[ -e "$dir/text/$page" ] || [ -e "$CM_TOP_SRCDIR/debian/$page" ] || echo "$page"
	done
}

while read -r file; do
	page=${file##*/}
	is "$page renders" "$(for device in utf8 ps; do
		groff -t -man -ww -z -T$device -rLL=78n "$file" 2>&1; done)" ''
	# No word is broken.
	groff -t -man -Tascii -P-cbou -rHY=0 -rLL=2000n "$file" > "$dir/text/$page" 2> /dev/null
	name=${page%.*}
	like "$page: its title" "$(head -n 1 "$dir/text/$page" | tr '[:lower:]' '[:upper:]')" \
		"^${name^^}\(${page##*.}\)"
	like "$page: a line for whatis" "$(grep -A 1 -x NAME "$dir/text/$page")" "^ +$name\b.* - ."
done < <(find "$dir/root" -path '*/man/man[1-8]/*' -type f | sort)
is 'all pages are installed' "$(ls "$dir/text")" \
	"$(cd "$CM_TOP_SRCDIR/man" && printf '%s\n' *.[0-9])"

for text in "$dir"/text/*; do
	page=${text##*/}
	is "$page refers to pages that are there" "$(dangling "$text")" ''
	like "and another one to it" "$(grep -lF --exclude="$page" "${page%.*}(${page##*.})" \
		"$dir"/text/*)" .
done

# A resource agent has its meta-data, and nobody types a helper of a unit.
while read -r program; do
	name=${program##*/}
	ok "$name has a page" test -e "$dir/text/$name.8"
	[ "$name" != lvm.cmirror ] || continue	# it has no options, and prints LVM's help
	"$program" --help > "$dir/help" 2>&1
	[ "$name" != cmirrorctl ] || "$program" --help --all | grep '^  ' | cut -c 3-18 |
		sed 's/$/ --help/' | xargs -L 1 "$program" >> "$dir/help"
	mapfile -t options < <(grep -oE '(^|[ [|])--?[a-zA-Z][a-z-]*' "$dir/help" | tr -d ' [|')
	ok "$name --help names options" test ${#options[@]} -gt 1
	is "which are in the page" "$(lacks "$name.8" "${options[@]}")" ''
	is "and pages that are there" "$(dangling "$dir/help")" ''
done < <(find "$dir/root" -type f -perm -u+x ! -path '*/ocf/*' ! -path '*/libexec/*' | sort)

# Their own pages are lvm2's.
mapfile -t links < <(find "$dir/root" -lname cmlvm -printf '%f\n')
is "the ${#links[@]} links to cmlvm are in its page" "$(lacks cmlvm.8 "${links[@]:-none found}")" ''

while read -r unit; do
	like "${unit##*/} names its page" "$(cat "$unit")" "^Documentation=.*man:$ours"
	is "which is there" "$(dangling "$unit")" ''
done < <(find "$dir/root" -path '*/systemd/*' -type f \( -name '*.service' -o -name '*.timer' -o \
	-name '*.socket' \) | sort)

mapfile -t keys < <(sed -n 's/.*strcmp(key, "\([a-z_]*\)").*/\1/p' \
	"$CM_TOP_SRCDIR/lib/daemon/conf.c")
ok "the keys of cmirror.conf are found" test ${#keys[@]} -ge 5
is "and are in its page" "$(lacks cmirror.conf.5 "${keys[@]}")" ''
tap_done
