# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
. "$RIG_SRC/test/bench/lib.sh"

devices_up() {
	vg_of_three
	on "$1" vgchange -qq -asy vg
}

vg_of_three
ours data $size_mib -R 512k /dev/ubd{a,b}
plain leg /dev/ubda
fill /dev/vg/{data,leg}
serve "$1"
