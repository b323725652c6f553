#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/from-source.md, word for word, on nodes that have the rig's configuration and run nothing.
# On the mirror that comes of it: the timer of cmirrorctl(8), METRICS.
# long
# subjects: manual systemd
# rig: bare --systemd --mem 700M --script-time 1800
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

metrics=/var/lib/prometheus/node-exporter/cmirror.prom

nothing_is_installed() {
	on_all '! find /usr/local/{sbin,lib/systemd} ! -type d | grep . &&
		[ "$(command -v lvcreate)" -ef /sbin/lvm ] && ! grep -q cmlvm /sbin/lvm' ||
		die "something of ours is installed"
}

# The rig has brought the build under test; here it is to come by the document.
scene_tree_is_copied() {
	on_all 'cp -a /host/sources /root/cmirror && make -s -C /root/cmirror uninstall'
	nothing_is_installed
}

scene_cluster_has_formed() {
	local n
	for n in 1 2 3; do units_active $n cmirrord clvmd cmirror-active; done
}

# As node_exporter reads them: not as root, in a folder that is its own.
metric_is() {
	on 1 setpriv --reuid nobody cat $metrics | has -Fx "cmirror_$1 $2"
}

scene_mirror_is_made() {
	vg_up
	on 1 /sbin/lvm lvcreate -m1 -L 16M -n data vg
	check_active vg/data "1 2 3"
	wait_sync vg/data

	on 1 "install -d -o nobody ${metrics%/*} && systemctl enable --now cmirror-metrics.timer"
	wait_for 60 "the metrics" metric_is 'mirror_health{mirror="vg/data",health="in-sync"}' 1
	metric_is 'mirror_leg_failed{mirror="vg/data",leg="data_mimage_1"}' 0 ||
		die "the unit cannot ask device-mapper"
	on 2 lvchange -aln vg/data
	wait_for 60 "newer metrics" metric_is 'mirror_members{mirror="vg/data"}' 2
	on 1 systemctl disable --now cmirror-metrics.timer
}

typed_tree=$RIG_DIR/sources
mkdir "$typed_tree"
"$RIG_SRC/scripts/lib/tree-files" -z | tar -C "$RIG_SRC" --null -T - -c | tar -C "$typed_tree" -x
typed_document "$RIG_SRC/doc/from-source.md"
nothing_is_installed
on_all '! pgrep -l "cmirrord|^cm-"' || die "a process of ours is left"
