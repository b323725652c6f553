#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The node that copies dies in the middle of a region, while all write; it is back before the
# copying ends. The same while a node is being activated.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
throttle 1
mirror data 160M -R 2M
episode_rate=30 episode_before=1
episode recoverer_dies
on 1 lvremove -y vg/data
throttle 1
mirror data 160M -R 2M
episode_joiner=3
episode recoverer_dies
throttle 100
