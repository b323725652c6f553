# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The actions: of root, and of others without polkit, with the real one, and with one that hangs.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
all_start
act() { call "$1" $mirror ".Mirror.$2" "${@:3}" '{}'; }
error=org.freedesktop.DBus.Error

is 'root pauses' "$(act 0 PauseResync)" '()'
ok 'which is to be seen at once' shows "$data ResyncPaused=true"
is 'sets the rate' "$(act 0 SetResyncRate 5000)" '()'
ok 'in KiB' shows "$data ResyncRateLimit=4096"
for rate in 1023 $(((1 << 40) + 1)); do
	like "not to $rate" "$(act 0 SetResyncRate $rate)" "InvalidArgs: .*: the rate must be 0"
done
printf 'log=a\nodd=\xff\n\nmember=1\n' > $fake/dump
is 'has a dump' "$(act 0 Dump)" "('log=a\\nodd=?\\n\\nmember=1\\n',)"
is 'cmirrord was asked just that' "$(grep -v ^report $fake/asked)" 'throttle pause=1 uuid="LVM-data"
throttle rate_kib_s=4 uuid="LVM-data"
dump uuid="LVM-data"'
like 'it is logged' "$(cat service.log)" 'user 0: SetResyncRate of vg/data to 5000$'
for refusal in "-11 $NAME.Error.TryAgain" {-1404,-95}" $error.NotSupported" \
	"-5 $error.Failed"; do
	echo "error ${refusal% *} not so" > $fake/refusal
	like "cmirrord says ${refusal% *}" "$(act 0 ResumeResync)" \
		"${refusal#* }: ResumeResync of vg/data: not so\$"
done
rm $fake/refusal
yes "key=$(printf %01000d 0)" | head -n 5000 > $fake/dump
like 'a dump of 5 MB' "$(act 0 Dump)" 'LimitsExceeded: .*use cmirrorctl dump'
echo log=a > $fake/dump
kill -STOP "$reader_pid"
: > $fake/asked
client many $mirror Dump 40 > many &
many_pid=$!
within 5 grep -q sent many
client many $mirror ResumeResync 1 > single &
within 5 grep -q sent single
shows 'Manager State=running'	# the calls before this one are read
shows 'Manager State=running'	# and the answers of the bus to who has called
kill -CONT "$reader_pid"
wait $many_pid $!
is '40 calls of one connection wait' "$(uniq -c many | xargs)" '1 sent 40 ok'
place=$(grep -v ^report $fake/asked | grep -n ^throttle | cut -d: -f1)
ok "another connection does not wait for them all (place $place)" test "$place" -le 4
act 0 PauseResync > /dev/null

# A cmirrorctl that records its arguments, in the place of the real one.
cat > cmirrorctl <<-'END'
	#!/bin/sh
	echo "$*" | tee -a /run/commands
	case $3 in
	@last) echo 'cmirrorctl: vg/data: its last leg' >&2; exit 1 ;;
	@used) echo 'WARNING: in use' >&2 ;;
	@slow) read -r _ < /run/gate ;;
	esac
END
chmod +x cmirrorctl
cover "$(dirname "${dbusd#"$dest"}")" cmirrorctl
manage() { call "$1" $top/Manager ".Manager.$2" "'$3'" '{}'; }
is 'root takes an array offline' "$(manage 0 SetArrayOffline @used)" \
	"('leg offline @used\\nWARNING: in use\\n',)"
is 'and online' "$(manage 0 SetArrayOnline /dev/sdb)" "('leg online /dev/sdb\\n',)"
like 'cmirrorctl refuses' "$(manage 0 SetArrayOffline @last)" \
	'Failed: SetArrayOffline of @last: vg/data: its last leg$'
mkfifo gate
with_id() { call "$1" $top/Manager .Manager.SetArrayOffline "'$2'" "{'id': <'$3'>}"; }
result_of() { call 65534 $top/Manager .Manager.GetResult "'$1'"; }
with_id 0 @last refused > /dev/null
like 'a refusal can be asked for again' "$(result_of refused)" 'Failed: .*its last leg$'
with_id 65534 @used denied > /dev/null
like 'but not that of a stranger' "$(result_of denied)" UnknownId
with_id 0 @slow slow > /dev/null &
within 10 grep -q @slow commands
like 'a call that runs has no result yet' "$(result_of slow)" Pending
manage 0 StartScrub vg/next > queued &
is 'a slow command does not hold the reader' "$(act 0 Dump)" "('log=a\\n',)"
is 'the next command waits for it' "$(grep -c next commands)" 0
echo 1<> gate
soon 'and then runs' grep -q 'scrub start vg/next' queued
is 'the slow one has its result now' "$(result_of slow)" "('leg offline @slow\\n',)"
: > commands
for bad in '' @ --overwrite @a,@b '@a b' '$HOME' "$(printf %0300d 0)"; do
	like "'${bad:0:12}' is no array" "$(manage 0 SetArrayOnline "$bad")" InvalidArgs
done
for bad in '' vg vg/ /lv vg/../other/lv -x/lv; do
	like "'$bad' is no mirror" "$(manage 0 StartScrub "$bad")" 'InvalidArgs: .*VG/LV'
done

before=$(asked '^[dt]')
like 'without polkit nobody else may' "$(act 65534 ResumeResync)" \
	'AccessDenied: ResumeResync of vg/data: only root is authorized, because polkit'
like 'not the user of the service' "$(act "$(id -u cmirror)" Dump)" AccessDenied

# Users 1, 2 and 3 are daemon, bin and sys.
cat > /etc/polkit-1/rules.d/10-test.rules <<-'END'
	polkit.addRule(function(action, subject) {
		if (subject.user == "daemon" && action.id == "org.cmirror.resync" &&
		    action.lookup("mirror") == "vg/data" && action.lookup("uuid") == "LVM-data" &&
		    action.lookup("method") == "ResumeResync")
			return polkit.Result.YES;
		if (subject.user == "daemon" && action.id == "org.cmirror.array" &&
		    action.lookup("array") == "@east")
			return polkit.Result.YES;
		if (subject.user == "bin")
			return action.id == "org.cmirror.dump" ? "yes" : "no";
	});
END
/usr/lib/polkit-1/polkitd > polkit.log 2>&1 &
polkit_pid=$!
soon 'polkitd runs' has_owner org.freedesktop.PolicyKit1
like 'polkit says no' "$(act 2 ResumeResync)" \
	'AccessDenied: .*polkit does not allow user 2 org.cmirror.resync'
like 'by default it wants a password' "$(act 65534 Dump)" \
	'InteractiveAuthorizationRequired: .*password for org.cmirror.dump'
like 'which there is no agent to ask for' "$(act 65534 Dump --interactive)" AccessDenied
like 'the option forbids asking' "$(call 65534 $mirror .Mirror.Dump --interactive \
	"{'other': <1>, 'auth.no_user_interaction': <true>}")" InteractiveAuthorizationRequired
like 'a rule for one method allows no other' "$(act 1 PauseResync)" InteractiveAuthorization
is 'none of these has reached cmirrord' "$(asked '^[dt]')" "$before"
is 'polkit says yes' "$(act 1 ResumeResync)" '()'
ok 'and it is done' shows "$data ResyncPaused=false"
is 'to a dump' "$(act 2 Dump)" "('log=a\\n',)"
is 'and to 30 at once' "$(as 2 "$dest/client" many $mirror Dump 30 | uniq -c | xargs)" \
	'1 sent 30 ok'
for method in SetArrayOffline SetArrayOnline; do
	like "$method of another array" "$(manage 1 $method @west)" 'password for org.cmirror.array'
done
like 'a scrub has its own action' "$(manage 1 StartScrub vg/data)" 'password for org.cmirror.scrub'
manage 1 SetArrayOffline @east > /dev/null
is 'only the valid and allowed command has run' "$(cat commands)" 'leg offline @east'

kill -STOP $polkit_pid
before=$(asked ^throttle)
as 3 "$dest/client" forge $mirror > forger &
as 1 "$dest/client" many $mirror ResumeResync 12 > waiting &
within 10 grep -q sent waiting
for i in {1..9}; do as 65534 "$dest/client" many $mirror Dump 120 > crowd$i & done
soon 'polkit hangs: one user cannot fill the queue' \
	eval '[ "$(cat crowd? | grep -c LimitsExceeded)" = $((9 * 120 - 8 - 1024)) ]'
is 'root does not wait for it' "$(act 0 Dump)" "('log=a\\n',)"
within 20 eval '[ "$(cat forger waiting crowd? | wc -l)" = $((2 + 13 + 9 * 121)) ]'
is 'the others are told in time' "$(uniq -c waiting | xargs)" "1 sent 12 $error.Timeout"
is 'also who has answered for polkit and the bus' "$(xargs < forger)" "sent $error.Timeout"
kill -CONT $polkit_pid
is 'polkit is back' "$(act 2 Dump)" "('log=a\\n',)"
is 'its late yes has done nothing' "$(asked ^throttle)" "$before"
tap_done
