# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only
# Snapshots of vg/data under verified writes. Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_blocks=600	# three writers, and room for stamps in 8 MiB
stamp_block=2000
declare -A snapshot_sums

sum_command() { echo "set -o pipefail; dd if=/dev/vg/$1 bs=1M iflag=direct status=none | cksum"; }

# snapshot_check NAME...: on every node, each has the checksum that it had when first read.
snapshot_check() {
	local name n sum
	for name; do
		for n in $(rig_live); do
			sum=$(on "$n" "$(sum_command "$name")")
			[ "${snapshot_sums[$name]:=$sum}" = "$sum" ] ||
				die "vg/$name has changed on node $n"
		done
	done
}

# stamp_command TEXT NODE: writes that node's block of the origin.
stamp_command() {
	echo "echo $1 | dd of=/dev/vg/data bs=4k seek=$((stamp_block + $2)) conv=sync oflag=direct \
		status=none"
}

# prefix_length IMAGE NODE: a writer has one write in flight, so an instant has exactly its first N.
prefix_length() {
	# shellcheck disable=SC2016,SC2154 # Perl's variables; aux.sh sets the seeds
	perl -e 'my ($image, $journal, $seed) = @ARGV;
		my (%version, $count, $block);
		open(IMAGE, $image) && open(JOURNAL, $journal) or die $!;
		while (read(IMAGE, $block, 4096)) {
			my (undef, $version, $writer, $nr) = unpack("LLQQ", $block);
			$count += $version{$nr} = $version if $writer == $seed;
		}
		my @writes = grep(/^a /, <JOURNAL>);
		$version{(split)[1]}-- for @writes[0 .. $count - 1];
		die "not a prefix of $journal\n" if grep($_, values(%version));
		print $count' "$1" "$RIG_DIR/log/bg-write$2" "${writers_seed[$2]}"
}

# snapshot_take NODE NAME [lvcreate ARGUMENTS]: under load. It has what was acknowledged before the
# command, and nothing that began after it.
snapshot_take() {
	local node=$1 name=$2 n acknowledged=() length image=$RIG_DIR/image
	for n in $(rig_live); do
		on "$n" "$(stamp_command "before-$name" "$n")"
		acknowledged[n]=$(load_count "$n")
	done
	on "$node" "lvcreate -s -n $name -L 12M vg/data ${*:3} && $(stamp_command after "$node")"
	for n in $(rig_live); do on "$n" "$(stamp_command after "$n")"; done
	on "$node" dd if="/dev/vg/$name" of=/host/image bs=1M iflag=direct conv=fsync status=none
	snapshot_sums[$name]=$(cksum < "$image")
	load_continues
	[ "$(grep -ac "before-$name" "$image")" = ${#acknowledged[@]} ] || die "wrong stamps"
	for n in $(rig_live); do
		length=$(prefix_length "$image" "$n")
		((length >= acknowledged[n] && length < $(load_count "$n"))) ||
			die "vg/$name has $length writes of node $n; ${acknowledged[n]} came before"
	done
	snapshot_check "$name"
}

snapshots_listed() {
	on "$(first_node)" lvm.plain lvs --noheadings -o lv_name -S origin=data vg | xargs
}

# stack_is [SNAPSHOT...]: every node runs the origin with exactly these, and nothing is unfinished.
stack_is() {
	local n name has wants
	wants=$({
		echo vg-data
		for name; do printf '%s\n' vg-data-real "vg-$name" "vg-$name-cow"; done
	} | sort -u | xargs)
	for n in $(rig_live); do
		has=$(on "$n" "dmsetup info -c --noheadings -o name,suspended |
			sed '/^vg-/!d; /_mimage\\|_mlog/d; s/:Active//'
			cd /run/cmirror/clvmd; ls | grep -E '[.](change|frozen)\$'
			grep -sl ^phase=6 ./*; :" | sort | xargs)
		[ "$has" = "$wants" ] || check_say "node $n has: $has" || return
		[ $# = 0 ] || [[ $(on "$n" dmsetup message vg-data 0 table) =~ :[0-9]+\ $#\  ]] ||
			check_say "node $n does not preserve $# snapshots" || return
	done
}

# shellcheck disable=SC2046 # the names are words
stack_matches_metadata() { stack_is $(snapshots_listed); }

is_invalid() { # is_invalid NAME
	local n
	for n in $(rig_live); do
		[[ $(on "$n" dmsetup status "vg-$1") == *Invalid* ]] || return
		fails on "$n" "$(sum_command "$1")" || return
	done
}

load_verify() {
	load_stop
	writers_check "$(first_node)" /dev/vg/data > /dev/null
}

# check_handover expects a mirror without snapshots.
snapshots_remove() {
	local name
	for name in $(snapshots_listed); do on "$(first_node)" lvremove -y "vg/$name"; done
	stack_is
}
