# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for the findings of thin pools.

# vg/extra is a volume of vg/pool, which has 16 MiB.
pool_create() {
	on 1 lvcreate -qq -T -m1 -L 16M -V 1G -n extra vg/pool
	rewrite extra
	wait_sync vg/pool_tdata
	wait_sync vg/pool_tmeta
}
pool_remove() {
	extra_remove
	on 1 lvremove -qq -y vg/pool
}

vg_fill() { on 1 lvcreate -qq -an -Zn -l 100%FREE -n filler vg; }
zeros_command() { echo "dd if=/dev/zero of=/dev/vg/extra bs=1M seek=4 count=$1 oflag=direct"; }

finding_pool_space() {
	pool_create
	vg_fill
	on 1 "$(zeros_command 8)"
	raised 'is filling up .* cannot grow' 1
	advises 'add space to the VG'
	on 1 lvremove -qq -y vg/filler
	ended
	pool_remove
}

finding_pool_full() {
	pool_create
	vg_fill
	bg 1 writer "$(zeros_command 16)"
	raised 'is full .* cannot grow' 1
	advises 'add space to the VG'
	on 1 lvremove -qq -y vg/filler
	bg_wait writer
	ended
	pool_remove
}

finding_pool_contended() {
	local n
	pool_create
	on 1 lvchange -asy vg/extra
	for n in 1 2; do
		bg "$n" "writer$n" "until [ -e /run/enough ]; do $(zeros_command 1) 2> /dev/null ||
			exit; sleep 0.1; done; rm /run/enough"
	done
	raised 'several nodes use this thin pool'
	advises 'on one node'
	on_all touch /run/enough
	for n in 1 2; do bg_wait "writer$n"; done
	ended
	pool_remove
}

# The volume stands by on node 2, so its reader must get an error and not wait for ever.
finding_pool_failed() {
	pool_create
	on 1 'lvchange -asy vg/extra && lvchange -aln vg/extra'
	thin_metadata_damage 2 pool
	fails on 2 dd if=/dev/vg/extra of=/dev/null bs=4k count=1 iflag=direct
	raised 'dm-thin refuses' 2
	advises 'deactivate its volumes, and run lvconvert --repair'
	on 1 'lvchange -an vg/extra && lvconvert -y --repair vg/pool && lvremove -y vg/pool_meta0'
	ended
	pool_remove
}
