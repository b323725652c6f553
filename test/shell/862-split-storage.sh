#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The storage link splits, and each site sees only its own array. Exactly one leg stays current, the
# other site's I/O waits, and neither site commits metadata.
# long
# subjects: arrays
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

seqno() { on "$1" vgs --noheadings -o vg_seqno vg 2> /dev/null; }
deferrals() { cat "$RIG_DIR"/log/syslog-* | grep -c 'sees a PV that this node lacks' || :; }
has_deferred() { [ "$(deferrals)" -gt "$1" ]; }

outage_mirror 32M
before=$(seqno 1) deferred=$(deferrals)
load_start
# Both sites lose the link before either of them can report it.
on 1 dmsetup suspend --noflush --nolockfs b
on_each '2 3' dmsetup suspend --noflush --nolockfs a
array_fail b 1 &
array_fail a '2 3'
wait $!
legs_wait '@(current failed|failed current)'
winners=1 loser=2 lost=b
legs_are 'current failed' 2> /dev/null || winners='2 3' loser=1 lost=a
echo "array $lost has lost"
load_continues "$winners"
held=$(load_count $loser)
wait_for 60 "a deferred metadata update" has_deferred "$deferred"
load_continues "$winners"
legs_are "$(without $lost)"
bg_runs write$loser || die "node $loser has had an I/O error"
[ "$(load_count $loser)" = "$held" ] || die "node $loser writes without a current leg"
[[ $(seqno 1) == "$before" && $(seqno 2) == "$before" ]] || die "a site has committed metadata"

array_restore b 1
array_restore a '2 3'
load_continues
load_stop
healed_check
arrays_remove
