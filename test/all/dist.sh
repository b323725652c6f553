#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The tarball of make dist builds and installs outside the checkout, and its demo passes.
# shellcheck disable=SC2317 # all_run calls the functions
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/dist.XXXXXX") || exit 1
trap 'rm -rf "$all_out" "$work"' EXIT
version=$(< "$top/VERSION")
tree=cmirror-$version
unset CM_TOP_SRCDIR CM_TOP_BUILDDIR
cd "$work" || exit 1

# The demo builds out of tree, so it gets a copy without objects.
unpack() {
	mkdir dist demo && env -C dist "$top/configure" --quiet && make -C dist dist &&
		tar -xf "dist/$tree.tar.gz" && tar -C demo -xf "dist/$tree.tar.gz"
}

build_and_install() {
	env -C "$tree" ./configure --quiet && make -C "$tree" -j"$(nproc)" &&
		make -C "$tree" install DESTDIR="$work/root" &&
		root/usr/local/sbin/cmirrorctl --version | grep -wF "$version"
}

repack() { make -C "$tree" dist && cmp {dist,"$tree"}/"$tree.tar.gz"; }
build_and_repack() { build_and_install && repack; }

# Never noted as passed, because a resumed run needs the trees again.
if all_run unpack; then
	all_one 'it builds, installs, and then gives the same tarball' build_and_repack
	all_one 'its demo passes' "demo/$tree/scripts/demo"
else
	tail -n 30 "$all_out" | sed 's/^/# /'
	all_result 'not ok' 'make dist'
fi
all_finish
