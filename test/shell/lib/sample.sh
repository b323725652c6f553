# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only

# sample COUNT SEED: prints COUNT of the lines on standard input. Lines are ranked by a hash, so a
# seed selects the same lines on every machine, which $RANDOM and shuf do not promise.
sample() {
	[[ $1 =~ ^[1-9][0-9]*$ ]] || { echo "sample: '$1' is not a positive count" >&2; return 1; }
	perl -MDigest::SHA=sha256_hex -ne 'BEGIN { $seed = shift }
		printf "%.16s %s", sha256_hex("$seed $_"), $_' -- "$2" |
		LC_ALL=C sort | sed -n "1,$1s/^[^ ]* //p"
}

# sample_kills [TABLE]: the cells of a kill table on standard input, or CM_KILLS of them.
sample_kills() {
	[ -n "${CM_KILLS-}" ] || { cat; return; }
	sample "$CM_KILLS" "${CM_SEED:-0} ${RIG_SCRIPT##*/}$*"
}

# sample_rows FACTOR ROW...: prints the rows in their order, or FACTOR times CM_KILLS of them.
sample_rows() {
	local chosen
	chosen=$(printf '%s\n' "${@:2}" | CM_KILLS=${CM_KILLS:+$(($1 * CM_KILLS))} sample_kills) &&
		printf '%s\n' "${@:2}" | grep -xF -e "$chosen"
}

# rows_run FACTOR ROW...: runs such a sample. Each row is shell text, and needs no other row.
rows_run() {
	local rows row
	rows=$(sample_rows "$@")
	mapfile -t rows <<< "$rows"
	for row in "${rows[@]}"; do
		echo "== $row"
		eval "$row"
	done
}
