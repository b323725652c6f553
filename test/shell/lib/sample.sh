# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only

# sample COUNT SEED: prints COUNT of the lines on standard input. Lines are ranked by a hash, so a
# seed selects the same lines on every machine, which $RANDOM and shuf do not promise.
sample() {
	local line
	[[ $1 =~ ^[1-9][0-9]*$ ]] || { echo "sample: '$1' is not a positive count" >&2; return 1; }
	while IFS= read -r line; do
		printf '%.16s %s\n' "$(sha256sum <<< "$2 $line")" "$line"
	done | LC_ALL=C sort | sed -n "1,$1s/^[^ ]* //p"
}
