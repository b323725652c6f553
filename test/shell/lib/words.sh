# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# LVs of the VG "vg" that are filled with a word of three letters. Sourced first.
. "$RIG_SRC/test/shell/lib/modes.sh"

# word_fill LV WORD MIB: on node 1.
word_fill() {
	on 1 "yes $2 | dd of=/dev/vg/$1 bs=1M count=$3 iflag=fullblock oflag=direct status=none \
		conv=nocreat,fsync"
}

# word_check DEVICE WORD MIB [NODE]: /dev/DEVICE holds exactly that much of it.
word_check() {
	same "$(on "${4:-1}" "dd if=/dev/$1 bs=1M iflag=direct status=none | perl -e '
		\$n += /^($2\n){2}/ while read STDIN, \$_, 1024; print \$n / 1024'")" \
		"$3" "MiB of '$2' in $1"
}

has_tag() { on 1 'lvs -o lv_tags,vg_tags vg; vgs -o vg_tags vg' 2>&1 | has "$1"; }
lacks_tag() { ! has_tag "$1"; }
lvs_remove() { on 1 lvremove -qq -y vg; }
