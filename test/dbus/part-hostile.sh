# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Clients that mean ill, a bus that does not read, a reader that hangs; with 256 mirrors.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
all_start 's/since_s=0/since_s=1/'
peak_mib() { echo $(($(status_of $service_pid VmHWM | tr -dc 0-9) / 1024)); }
owner() { bus_tells GetNameOwner $NAME; }
fds() { find /proc/$service_pid/fd -type l | wc -l; }
first=$(owner) fd_count=$(fds) seed=${CM_SEED:-$RANDOM}

ok "3000 calls by chance (CM_SEED=$seed), one of 20 MiB" \
	as 65534 timeout $((60 * RIG_SLOW)) "$dest/client" wrong $mirror "$seed" 3000
is 'it has kept its connection, and no descriptor of theirs' "$(owner) $(fds)" "$first $fd_count"
is 'cmirrord has heard nothing of them' "$(grep -vc ^report $fake/asked)" 0
echo 5 > /proc/$service_pid/clear_refs	# the peak begins anew

more=''
for ((i = 1; i < 256; i++)); do
	more+="log=$i\xff.$i\nregion_size_sect=8\nregion_count=9\nresync_since_s=1\n\n"
done
report '' "$more"
soon '256 mirrors' shows 'Mirror/_3255_3f_2e255 Name=255?.255'

# Dumps are under way when the bus stops: more than it may hold.
yes "key=$(printf %01000d 0)" | head -n 4000 > $fake/dump
kill -STOP "$reader_pid"
client many $mirror Dump 8 > dumps &
within 10 grep -q sent dumps
shows 'Manager State=running'	# the calls before this one are read
shows 'Manager State=running'	# and the answers of the bus to who has called
kill -STOP $bus_pid
kill -CONT "$reader_pid"
soon 'a bus that does not read is left' grep -q 'bus is not reading messages' service.log
kill -CONT $bus_pid
ok 'and joined again' within 10 eval "[[ \$(owner) == :* && \$(owner) != $first ]]"

first=$(owner)
as 65534 "$dest/client" deaf > /dev/null &
as 65534 "$dest/client" flood 100 &
as 65534 "$dest/client" flood 100 &
report 's/coordinator=1/coordinator=2/' "$more"
ok 'beside two that flood and one that never reads it is up to date' \
	within 20 shows "$data Coordinator=2"
ok 'a small call does not wait behind theirs' \
	busctl --timeout=2 call $NAME $mirror org.freedesktop.DBus.Properties Get ss "" Name
is 'and root is served' "$(call 0 $mirror .Mirror.PauseResync '{}')" '()'
pkill -KILL -x client	# this namespace has only ours
is 'they are killed; it has kept its connection' "$(owner)" "$first"
ok "all that within $(peak_mib) MiB" test "$(peak_mib)" -lt 100

kill -STOP "$reader_pid"
ok 'the reader hangs: old values go' within 13 shows 'Manager State=silent'
kill -CONT "$reader_pid"
soon 'and new ones come' shows "$data Coordinator=2"
tap_done
