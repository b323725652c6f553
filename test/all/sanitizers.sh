#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Everything that runs without a node, once more with the sanitizers: address, leaks and undefined
# behaviour; then threads, where there are any. Builds in folders of its own. The real daemons run
# for CM_HUB_S seconds each time, with faults by chance.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=${CM_TOP_SRCDIR:-$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)}
build=$(cd "${CM_TOP_BUILDDIR:-.}" && pwd)
hub_s=${CM_HUB_S:-300}

# A killed daemon of a screenplay leaves its memory: that is what it shall do.
options=allocator_may_return_null=1
export UBSAN_OPTIONS=print_stacktrace=1 ASAN_OPTIONS=$options TSAN_OPTIONS=$options

# built NAME FLAGS...: in the folder sanitize-NAME.
built() {
	local folder=$build/sanitize-$1
	shift
	mkdir -p "$folder" && cd "$folder" &&
		{ [ -e config.status ] || "$top/configure" "$@"; } &&
		make -s -j"$(nproc)" && make -s -j"$(nproc)" tests
}

# programs NAME KIND...: each test program of these kinds.
programs() {
	local name=$1 kind source program
	shift
	for kind; do
		for source in "$top/test/$kind"/test_*.c; do
			program=$kind/$(basename "$source" .c)
			all_one "$program, $name" "$build/sanitize-$name/test/$program"
		done
	done
}

all_one 'build with address, leak and undefined' built address --enable-asan --enable-ubsan
if cd "$build/sanitize-address/test"; then
	programs address unit abi
	ASAN_OPTIONS+=:detect_leaks=0 programs address trace fleet sites
	all_one 'inputs of the fuzzers, address' ./fuzz/replay
	for class in steady crash daemon power partition legs mix rare; do
		ASAN_OPTIONS+=:detect_leaks=0 all_one "simulator, $class, 20 seeds, address" \
			./sim/sim --class $class --seeds 20
	done
	programs address hub
	all_one "daemons, $hub_s s, address" ./hub/test_daemons "$hub_s"
fi
all_one 'build with thread' built thread CFLAGS='-g -O1 -fsanitize=thread'
if cd "$build/sanitize-thread/test"; then
	programs thread unit hub
	all_one "daemons, $hub_s s, thread" ./hub/test_daemons "$hub_s"
fi
all_finish
