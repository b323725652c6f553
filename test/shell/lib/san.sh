# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Puts the arrays of arrays.sh, which sources this, on the SAN of "# rig: --san 2".

# Without NODES, the array itself is killed or started.
array_fail() { if [ -n "${2-}" ]; then san_unplug "$1" "$2"; else san_kill "$1"; fi; }
array_restore() {
	san_runs "$1" || san_start "$1"
	san_plug "$1" "${2:-$(rig_ids)}"
}

# The LUNs are new, and end with the rig.
array_create() { :; }
arrays_unmap() { :; }

# queues MAP [NODES]
queues() { on_each "${2:-$(rig_live)}" "dmsetup table $1 | grep -q queue_if_no_path"; }

# finishes NODE COMMAND...: timeout(1) could not end a command that waits for queued I/O.
finishes() {
	bg "$1" command "${@:2}"
	bg_wait command 120 || die "status $? (124: it hangs): ${*:2}"
}
