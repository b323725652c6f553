# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshot sets in the VG "vg", under writers that alternate between their LVs. Sourced first.
. "$RIG_SRC/test/shell/lib/policy.sh"

# A node writes each number to its block of one LV after another, and waits for each write.
cat > "$RIG_DIR/alternate" <<'PERL'
use Fcntl;
my ($node, @names) = @ARGV;
my @lvs = map { sysopen(my $lv, "/dev/vg/$_", O_WRONLY | O_SYNC) or die "$_: $!"; $lv } @names;
for (my $nr = 1; !-e "/tmp/alternate.stop"; $nr++) {
	for my $lv (@lvs) {
		sysseek($lv, 4096 * $node, 0);
		syswrite($lv, sprintf("%-4095d\n", $nr)) == 4096 or die $!;
	}
	select(undef, undef, undef, 0.01);
}
PERL

alternate_start() { # alternate_start NODES LV...
	local n
	read -ra alternate_nodes <<< "$1"
	alternate_lvs=("${@:2}")
	for n in "${alternate_nodes[@]}"; do
		on "$n" "rm -f /tmp/alternate.stop; printf '%-4095d\n' 0 |
			dd of=/dev/vg/${*: -1} bs=4k seek=$n oflag=direct status=none"
		bg "$n" "alternate$n" perl /host/alternate "$n" "${@:2}"
	done
	alternate_continues
}
alternate_stop() {
	local n
	for n in "${alternate_nodes[@]}"; do
		on "$n" touch /tmp/alternate.stop
		bg_wait "alternate$n" 60
	done
}

numbers_of() { # numbers_of NODE LV...: what that node's writer has left there
	on "$1" "for lv in ${*:2}; do
		dd if=/dev/vg/\$lv bs=4k skip=$1 count=1 iflag=direct status=none; done" | xargs
}
has_passed() { (($(numbers_of "$1" "${alternate_lvs[-1]}") > $2)); }

# Each writer goes on. Sets alternate_reached[NODE] to a number that is on all LVs.
alternate_continues() {
	local n
	for n in "${alternate_nodes[@]}"; do
		alternate_reached[n]=$(($(numbers_of "$n" "${alternate_lvs[-1]}") + 2))
		wait_for 60 "writes of node $n" has_passed "$n" "${alternate_reached[n]}"
	done
}

# is_instant SET: at any instant, the numbers fall from the first LV to the last, by at most one.
# The set has the writes from before the last alternate_continues, and none from after the next.
is_instant() {
	local n numbers before=()
	for n in "${alternate_nodes[@]}"; do before[n]=${alternate_reached[n]}; done
	alternate_continues
	for n in "${alternate_nodes[@]}"; do
		read -ra numbers <<< "$(numbers_of "$n" "${alternate_lvs[@]/%/_$1}")"
		echo "$1 has from node $n: ${numbers[*]}"
		printf '%s\n' "${numbers[@]}" | sort -rnC &&
			((${#numbers[@]} == ${#alternate_lvs[@]} && numbers[0] - numbers[-1] <= 1 &&
			  numbers[-1] >= before[n] && numbers[0] <= alternate_reached[n])) ||
			check_say "$1 is no instant from ${before[n]} to ${alternate_reached[n]}" ||
			return
	done
}

set_tag() { echo "@cmirror_set=vg/$1"; }
set_members() {
	on 1 lvs --reportformat json -o name "$(set_tag "$1")" |
		jq -r '.report[].lv[].lv_name' | xargs
}
set_is() { [ "$(set_members "$1")" = "${*:2}" ] || check_say "set $1: $(set_members "$1")"; }
set_remove() { on 1 lvremove -qq -y "$(set_tag "$1")" && set_is "$1"; }

# The LVs, and every node's devices and unfinished changes.
vg_state() {
	local n
	on 1 lvs -a --noheadings -o name,origin,segtype vg
	for n in $(rig_live); do
		on "$n" "dmsetup info -c --noheadings -o name,suspended -S 'name=~^vg-' | sort
			ls /run/cmirror/clvmd | grep -E '[.](change|frozen)\$'; :"
	done
}
state_is_still() { diff <(echo "$1") <(vg_state); }

# refused NODE TEXT COMMAND...: and nothing has changed.
refused() {
	local before
	before=$(vg_state)
	check_refusal "$@"
	wait_for 30 'the former state' state_is_still "$before"
}
