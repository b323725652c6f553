#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-notify.service starts with clvmd, needs no restart for new settings, and outlives clvmd to
# report its failure. A report has the journal.
# long
# breaks its node
# subjects: health systemd
# rig: single --systemd
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/notify.sh"

booted 1
on 1 systemctl is-active cmirror-notify
notify_prepare 'notify_delay = 1'
on 1 systemctl stop clvmd
sent_wait mail '^CRITICAL: n1: clvmd is not running'
on 1 'journalctl --sync; cmirrorctl report --timeout 300 --output - || [ $? = 3 ]' \
	> "$RIG_DIR/report.tar.gz"
tar -C "$RIG_DIR" -xzf "$RIG_DIR/report.tar.gz"
has 'here, clvmd is not running' < "$RIG_DIR/cmirror-report/MISSING"
has 'cmirror-notify.*mail: begin: n1: clvmd' < "$RIG_DIR/cmirror-report/n1/journal"
on 1 'systemctl restart cmirror-notify && systemctl start clvmd'
sent_wait mail '^ENDED: daemon-down of n1'
sent_once mail '^CRITICAL: n1: clvmd is not running'
notify_remove
