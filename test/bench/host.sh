# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For run and counts: what they need on the machine itself. The build is $CM_TOP_BUILDDIR, or
# build/bench of the tree.
here=$(cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")" && pwd)
top=$(cd "$here/../.." && pwd)
build=${CM_TOP_BUILDDIR:-$top/build/bench}

die() {
	echo "bench: $*" >&2
	exit 1
}

# The script's comment from "usage:" to the next empty line.
usage() {
	sed -n '/^# usage:/,/^#$/s/^# //p' "$0" >&2
	exit 2
}

need() { # need PROGRAM PACKAGE
	command -v "$1" > /dev/null || die "no $1: apt-get install --no-install-recommends $2"
}

# building LOG COMMAND...: its output only if it fails, and that is the end.
building() {
	"${@:2}" > "$1" 2>&1 && return
	tail -n 30 "$1" >&2
	die "the build failed"
}

tree_build() {
	if [ ! -e "$build/config.status" ]; then
		mkdir -p "$build" && (cd "$build" && "$top/configure" --quiet) || return
	fi
	make -s -C "$build" -j"$(nproc)"
}

# program_build FILE SOURCE|LIBRARY...
program_build() {
	"${CC:-cc}" -g -O2 -Wall -Wextra -D_GNU_SOURCE -I"$top" -I"$build" -o "$@" \
		"$build/lib/format/libformat.a" "$build/base/libbase.a"
}
