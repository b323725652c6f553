#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# The package enables the scrub timer, whose sandboxed service scrubs the mirrors that are due.
# subjects: scrub systemd
# rig: bare --nodes 1 --systemd --packages --script-time 900
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

queued_count() { on 1 'journalctl --sync; journalctl -t cmirrorctl' | grep -c 'a scrub is queued'; }

packages_up
[ "$(on 1 systemctl is-enabled cmirror-scrub.timer)" = enabled ]
on 1 systemctl list-timers | has -E ' 0[12]:.* cmirror-scrub.timer +cmirror-scrub.service'
on 1 systemctl stop cmirror-scrub.timer	# the test may run at that hour

mirror data 16M
wait_sync vg/data
plant 1 vg/data_mimage_1 3
scrub_is 1 data '.result == "none"'
on 1 systemctl start cmirror-scrub.service
scrub_ends 1 data '.result == "differs"'

# Without capabilities, the service must still be able to read the date of that scrub.
on 1 systemctl start cmirror-scrub.service
[ "$(queued_count)" = 1 ] || die "a scrub is due again"
syncaction 1 repair data '.result == "repaired"'

# A node whose cluster software is stopped gets no failed unit.
on 1 'systemctl stop clvmd && systemctl start cmirror-scrub.service && systemctl start clvmd'
booted 1
