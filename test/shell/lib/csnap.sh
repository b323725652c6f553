# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Tests of csnapd on tables that are made with dmsetup; csnap-node.sh describes the devices.
# Sourced after aux.sh.
csnap_node=/src/test/shell/lib/csnap-node.sh

at() { on "$1" "$csnap_node" "${@:2}"; }
at_each() { on_each "$1" "$csnap_node" "${@:2}"; }

# In a cluster, an inactive LV stands for each snapshot in the metadata.
stores_define() { # stores_define COUNT
	head -c 8M /dev/urandom > "$RIG_DIR/pattern"
	if [ "$RIG_COROSYNC" = none ]; then
		seq -f %064g "$1" > "$RIG_DIR/store-ids"
	else
		on 1 vgcreate -qq --shared vg /dev/ubda
		on_all vgchange -qq --lock-start vg
		seq -f 'lvcreate -qq -an -Zn -l1 -n s%02g vg' "$1" |
			on 1 -i lvm.plain > /dev/null 2>&1
		on 1 lvs --noheadings -o vg_uuid,lv_uuid vg | tr -d ' -' > "$RIG_DIR/store-ids"
	fi
	on 1 "$csnap_node format {1..$1}"
}

# values NODE KEY: of all stores. value NODE N KEY: of one.
values() { on "$1" csnapd --status | sed -n "s/^$2=//p"; }
value() { on "$1" csnapd --status | sed -n "/^lv=s$2\$/,/^\$/s/^$3=//p"; }
equal() { [ "$1" = "$2" ] || { echo "got '$1', expected '$2'" >&2; return 1; }; }
all_are() { equal "$(values "$1" "$2" | sort -u)" "$3"; }
value_is() { equal "$(value "$1" "$2" "$3")" "$4"; }

logged() { wait_for 20 "'$2' in the log of node $1" grep -q "csnapd.*$2" "$RIG_DIR/log/syslog-$1"; }

rejects() { # rejects PATTERN COMMAND...
	local output
	! output=$("${@:2}" 2>&1) || die "accepted: ${*:2}"
	grep -- "$1" <<< "$output" || die "${*:2}: $output"
}

daemon_end() { # daemon_end NODE SIGNAL
	at "$1" signal "$2"
	wait_for 40 "the exit of csnapd" at "$1" is_gone
}

# Writes a chunk that has not been copied yet, in the background as probeN.
probe_chunk=400
probe_start() { bg "$1" "probe$2" "$csnap_node" write_chunks "$2" $((++probe_chunk)); }
probe() {
	probe_start "$1" "$2"
	bg_wait "probe$2" 20
}
