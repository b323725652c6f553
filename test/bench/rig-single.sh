# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# One node with our mirror and Cluster MD, for this build or an earlier one.
. "$RIG_SRC/test/bench/lib.sh"
# shellcheck disable=SC2034,SC2154 # of lib.sh
size_sect=$((area_mib * 2048))

vg_of_three
ours data "$area_mib" -R 512k /dev/ubd{a,b}
on 1 modprobe md-cluster
cluster_md equal "/dev/ubdd /dev/ubde" --bitmap-chunk=512
fill /dev/vg/data /dev/md/equal
serve "$1"
