#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The benchmarks still work, and the counts, which are the same on every machine, reach their
# targets. Times are not judged here: that takes a quiet machine and test/bench/run with all rounds.
. "$(dirname "$(realpath "$0")")/lib.sh"
bench=$(cd "$(dirname "$(realpath "$0")")/../bench" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/bench.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT

counts() {
	"$bench/counts" -m 10 -o "$work" > "$work/table" || return
	grep -q '^reached' "$work/table" && ! grep '^MISSED' "$work/table"
}

all_one 'the counts reach their targets' counts
all_one 'a round of each kind of workload' "$bench/run" -r 1 -s 1 -o "$work" -c 'module md' \
	-w 'write-1 shared-1-all cold-1 resync-all resync-loaded crash profile-write'
all_one "and of the stock client's" "$bench/run" -r 1 -s 1 -o "$work" -c 'stock null' -w write-1
all_one 'and with a deadline' "$bench/run" -r 1 -s 1 -o "$work" -c '*guarded *-single' \
	-w 'deadline-* batch-read'
all_one "and in setup's configuration" "$bench/run" -r 1 -s 1 -o "$work" -c '*mapped *gfs2' \
	-w 'setup-first setup-mixed postgresql'
all_one 'PostgreSQL and GFS2 outlast a stall of each array' "$bench/outage" -d 10 -r 1 -o "$work"
all_finish
