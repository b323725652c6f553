# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The iSCSI arrays of --san, called a, b and c. Each is a tgtd in the rig's namespaces with two
# portals, and its LUNs are sparse files in a tmpfs of its own. node/san is the nodes' side.

san_arrays() { head -c $((2 * RIG_SAN)) <<< 'a b c'; }
san_number() { echo $((16#$1 - 9)); }
san_portal() { echo "10.79.$(san_number "$1").$2"; }	# ARRAY PATH
san_iqn() { echo "iqn.2020-01.test.rig:$1"; }
san_pool() { echo "$RIG_DIR/mem/pool-$1"; }
san_socket() { echo "$RIG_DIR/mem/tgt-$1"; }
san_admin() {	# ARRAY OPTION...
	TGT_IPC_SOCKET=$(san_socket "$1") tgtadm --lld iscsi --tid "$(san_number "$1")" "${@:2}"
}

# The portals are reached over the nodes' command links, so cut and partition do not affect them.
san_make() {
	local array path
	nft -f - <<-END
	table ip san {
		set starting { type ipv4_addr; }
		set unplugged { type ipv4_addr . ipv4_addr; }
		chain input {
			type filter hook input priority 0
			ip daddr @starting drop
			ip saddr . ip daddr @unplugged drop
		}
		chain output {
			type filter hook output priority 0
			ip daddr . ip saddr @unplugged drop
		}
	}
	END
	for array in $(san_arrays); do
		for path in 1 2; do ip addr add "$(san_portal "$array" $path)/32" dev lo; done
		mkdir "$(san_pool "$array")"
		mount -t tmpfs tmpfs "$(san_pool "$array")"
		truncate -s "$RIG_SIZE" "$(san_pool "$array")/1"
		san_start "$array"
	done
}

san_export() {	# ARRAY LUN
	san_admin "$1" -m logicalunit -o new -l "$2" -b "$(san_pool "$1")/$2"
	san_admin "$1" -m logicalunit -o update -l "$2" --params thin_provisioning=1
}

# san_start ARRAY: it is hidden until it is complete, as iscsid gives up on an unknown target.
san_start() {
	local first second file
	first=$(san_portal "$1" 1) second=$(san_portal "$1" 2)
	nft add element ip san starting "{ $first, $second }"
	TGT_IPC_SOCKET=$(san_socket "$1") tgtd -f --iscsi "portal=$first:3260,portal=$second:3260" \
		>> "$RIG_DIR/log/array-$1" 2>&1 < /dev/null &
	echo $! > "$(san_pool "$1").pid"
	disown
	wait_for 10 "array $1" san_admin "$1" -m target -o new -T "$(san_iqn "$1")"
	for file in "$(san_pool "$1")"/*; do san_export "$1" "${file##*/}"; done
	san_admin "$1" -m target -o bind -I ALL
	nft delete element ip san starting "{ $first, $second }"
}

# Each takes ARRAY. A killed array refuses connections; a frozen one accepts them and stays silent.
san_runs() { [ -e "$(san_pool "$1").pid" ]; }
san_signal() { kill "-$2" "$(cat "$(san_pool "$1").pid")"; }
san_kill() { san_signal "$1" KILL && rm "$(san_pool "$1").pid"; }
san_freeze() { san_signal "$1" STOP; }
san_thaw() { san_signal "$1" CONT; }

# Each takes ARRAY. A full array fails the writes to blocks that it has not allocated yet.
san_allocated_kib() { df -k --output=used "$(san_pool "$1")" | awk 'END { print $1 }'; }
san_fill() { mount -o "remount,size=$(($(san_allocated_kib "$1") + 256))k" "$(san_pool "$1")"; }
san_grow() { mount -o remount,size=50% "$(san_pool "$1")"; }

# san_unplug, san_plug ARRAY NODES [PATHS]: all packets on these paths, by default "1 2", are lost.
san_unplug() { san_links add "$@"; }
san_plug() { san_links add "$@" && san_links delete "$@"; }
san_links() {
	local n path links=
	for n in $3; do
		for path in ${4:-1 2}; do links+="10.78.$n.2 . $(san_portal "$2" "$path"), "; done
	done
	nft "$1" element ip san unplugged "{ $links }"
}

# san_luns_add ARRAY NUMBER...: LUNs 2 to 4, such as /dev/mapper/b2.
san_luns_add() {
	local lun
	for lun in "${@:2}"; do
		truncate -s "$RIG_SIZE" "$(san_pool "$1")/$lun"
		san_export "$1" "$lun"
	done
	on_all "iscsiadm -m node -T $(san_iqn "$1") --rescan > /dev/null"
	for lun in "${@:2}"; do san_paths_wait "$1$lun" 2; done
	on_all udevadm settle
}

# san_paths_wait MAP COUNT [NODES]: until multipath has that many active paths.
san_paths_wait() {
	wait_for 90 "$2 paths to $1" on_each "${3:-$(rig_live)}" \
		"sleep 1; [ \$(dmsetup status $1 | grep -oE ':[0-9]+ A ' | wc -l) = $2 ]"
}
