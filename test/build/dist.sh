#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# make dist: the tarball has the tracked files and no others, and the same sources give the same
# bytes. test/all/dist.sh builds and runs it.
# shellcheck disable=SC2317 # ok calls functions by name
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1
export LC_ALL=C
unset SOURCE_DATE_EPOCH
name=cmirror-$(< "$CM_TOP_SRCDIR/VERSION")
tarball=$name.tar.gz

dist() { # dist BUILD_DIR SOURCE_DIR
	env -C "$1" "$2/configure" --quiet --cache-file="$dir/cache" && make -s -C "$1" dist
}
listed() { tar --utc -tvf "out/$tarball"; }

mkdir out
git init -q clone && "$CM_TOP_SRCDIR/scripts/lib/tree-files" ':!MANIFEST' > files || exit 1
tar -C "$CM_TOP_SRCDIR" -cT files | tar -C clone -x
git -C clone add --intent-to-add .
touch clone/stray.c clone/base/product.o
chmod 600 clone/README.md
chmod 777 clone/configure

ok 'make dist outside a clone' dist out ../clone
ok 'the tarball unpacks' tar -xf "out/$tarball"
is 'it has the tracked files and their list' \
	"$(diff -rq clone "$name" 2>&1 | sed 's/^Only in //' | sort | xargs)" \
	"clone/base: product.o clone: .git clone: stray.c $name: MANIFEST"
is 'modes and owners are uniform' "$(listed | cut -d' ' -f1,2 | sort -u | xargs)" \
	'-rw-r--r-- 0/0 -rwxr-xr-x 0/0 drwxr-xr-x 0/0'
is 'the same files are executable' "$(env -C "$name" find . -type f -perm -100 | sort)" \
	"$(env -C clone find . -name .git -prune -o -type f -perm -100 -print | sort)"
like 'NEWS has this version' "$(cat "$name/NEWS")" "^${name#cmirror-}( |\$)"

umask 077
touch "$name"/{stray.c,README.md}
ok 'configure and make dist in the unpacked tarball' dist "$name" .
ok 'give the same bytes' cmp {out,"$name"}/"$tarball"

files=$(tar -tf "out/$tarball")
rm -rf clone/{.git,stray.c}
ok 'make dist for a copy without .git' env SOURCE_DATE_EPOCH=86400 make -s -C out dist
is 'leaves out the build products' "$(tar -tf "out/$tarball" | diff - <(echo "$files"))" ''
is 'SOURCE_DATE_EPOCH sets the times' "$(listed | awk '{ print $4 }' | sort -u)" 1970-01-02

rm -f "$name"/{"$tarball",COPYING}
like 'a missing file is named' "$(make -s -C "$name" dist 2>&1)" COPYING
rm -f "$name"/{MANIFEST,.gitignore}
like 'and a missing list' "$(make -s -C "$name" dist 2>&1)" 'no .git or MANIFEST'
ok 'neither leaves a tarball' test ! -e "$name/$tarball"
tap_done
