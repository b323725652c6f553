# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Notifications to mock programs. Each delivery becomes a file in $RIG_DIR/sent.

# notify_prepare LINE...: of cmirror.conf. The mock sendmail hangs on a node that has /tmp/hang.
notify_prepare() {
	mkdir -p "$RIG_DIR/sent"
	cat > "$RIG_DIR/mock" <<-'END'
		#!/bin/sh
		[ "${0##*/}" != mail ] || [ ! -e /tmp/hang ] || exec sleep 1000
		{ echo "$*"; cat; } > "/host/sent/${0##*/}-$(hostname)-$(date +%s%N)"
	END
	printf '%s\n' 'notify_mail = "ops@example.com"' 'notify_sendmail = "/etc/cmirror/mail"' \
		'notify_program = "/etc/cmirror/program"' "$@" > "$RIG_DIR/notify.conf"
	on_all 'install -D /host/mock /etc/cmirror/mail &&
		cp -a /etc/cmirror/mail /etc/cmirror/program &&
		cat /host/notify.conf >> /etc/cmirror/cmirror.conf'
}

notify_remove() {
	on_all 'cd /etc/cmirror && rm mail program && sed -i /^notify_/d cmirror.conf &&
		{ [ -s cmirror.conf ] || rm cmirror.conf; }'
}

# senders CHANNEL PATTERN: the node of each delivery that has such a line.
senders() {
	{ grep -lsE "$2" "$RIG_DIR/sent/$1"-* || :; } | sed 's/.*-\(n[0-9]\)-[0-9]*$/\1/' | xargs
}

is_sent() { [ -n "$(senders "$@")" ]; }

sent_wait() {
	wait_for 60 "$1 with $2" is_sent "$@" || { tail -n 30 "$RIG_DIR"/sent/*; false; }
}

sent_once() {
	[[ $(senders "$@") == n[0-9] ]] && return
	tail -n 30 "$RIG_DIR"/sent/*
	die "$1 with $2: from '$(senders "$@")'"
}
