# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Array snapshots, kept on the disk $spare. Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"

spare=c

disk_copy() {
	on 1 dd if="/dev/ubd$1" of="/dev/ubd$2" bs=1M iflag=direct oflag=direct status=none \
		"${@:3}"
}
snapshot_take() { disk_copy "$1" "$spare"; }
snapshot_restore() { disk_copy "$spare" "$@"; }	# ARRAY [OPTION OF DD]

# word_put NODE LV MIB WORD
word_put() {
	on "$1" "echo $4 | dd of=/dev/vg/$2 bs=4k seek=$(($3 * 256)) oflag=direct status=none \
		conv=sync,nocreat,notrunc,fsync"
}

# word_check LV MIB WORD: the mirror heals, with WORD on both legs.
word_check() {
	local word
	legs_wait 'current current' "vg/$1"
	wait_sync "vg/$1"
	word=$(on 1 "dd if=/dev/vg/$1 bs=4k skip=$(($2 * 256)) count=1 iflag=direct status=none |
		tr -d '\0'")
	[ "$word" = "$3" ] || die "vg/$1 reads '$word', not '$3'"
	check_legs "vg/$1"
}

# vg_lock_hold NODE SECONDS: as a command on a busy node. It runs in the background, as vg-lock.
vg_lock_hold() {
	on "$1" lvm.plain lvcreate -qq -y -Zn -L4M -n slow vg
	bg "$1" vg-lock "{ until [ -e /tmp/asked ]; do sleep 0.2; done; rm /tmp/asked; sleep $2
		echo y; } | lvm.plain lvremove vg/slow"
	wait_for 20 'the question' grep -q 'Do you really' "$RIG_DIR/log/bg-vg-lock"
	on "$1" touch /tmp/asked
}

# checkpoint_delay NODE SECONDS: the next read of its checkpoint takes so long; likewise, as lease.
checkpoint_delay() {
	bg "$1" lease "python3 -uc 'import fcntl, signal, sys, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
file = open(sys.argv[1])
fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
print(\"held\")
signal.sigwait([signal.SIGIO])
time.sleep($2)' /var/lib/cmirror/checkpoint-*"
	wait_for 20 'the lease' grep -qx held "$RIG_DIR/log/bg-lease"
}
