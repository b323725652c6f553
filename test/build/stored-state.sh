#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/internals/stored-state.md has a row for each tag and each file that the source spells out.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
cd "$CM_TOP_SRCDIR" || exit 1
export LC_ALL=C

found() { grep -rhoP --include='*.[ch]' --include='*.in' "$1" daemons lib scripts/units tools; }

# rows HEADING: the first column of that section's tables.
rows() { sed -n "\\|^## $1\$|,/^## /p" doc/internals/stored-state.md | cut -sd '|' -f 2; }

# unlisted HEADING: filters the names that begin no word of its rows.
unlisted() {
	local name rows
	rows=$(rows "$1")
	sort -u | while read -r name; do
		[[ $rows == *"\`$name"* ]] || echo "$name"
	done
}

files() { found "CM_$1_DIR( \"|@)/\\K[a-z][a-z.-]*"; }
tags() { found '^#define \w*TAG\w*\s+"cmirror_\K[a-z_]+'; }

ok 'the search finds names' test "$({ files STATE; files RUN; tags; } | sort -u | wc -l)" -gt 80
is 'tags' "$(tags | unlisted Tags)" ''
is 'stored files' "$(files STATE | unlisted 'Files in /var/lib/cmirror')" ''
# Sockets, locks, stamps and temporary files have common rows.
is 'files in /run' "$(files RUN | grep -vE '\.(sock|lock)$|^(scrub-|snapshots-|metadata\.)' |
	unlisted 'Files in /run/cmirror')" ''
is 'files beside it' "$(found '/run/(lvm/)?cmirror-[a-z-]+' | unlisted 'Files elsewhere')" ''
tap_done
