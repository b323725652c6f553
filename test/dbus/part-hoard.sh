# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What the bus holds for a client that never reads counts against the service, until the bus reads
# no more from it. Here that takes 1 MB, not 127. A bus that only stands still is another matter.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
cat > /usr/share/dbus-1/system.d/limits.conf <<-'END'
	<busconfig>
	  <limit name="max_incoming_bytes">1000000</limit>
	  <limit name="max_outgoing_bytes">1000000</limit>
	</busconfig>
END
all_start 's/in_sync_count=3000/in_sync_count=COUNT/'
owner() { bus_tells GetNameOwner $NAME; }
sockets() { find /proc/$service_pid/fd -lname 'socket:*' | wc -l; }
first=$(owner) socket_count=$(sockets)

kill -STOP $bus_pid
ok 'a bus that stands still is asked whether it is there' \
	within 15 eval '[ "$(sockets)" -gt $socket_count ]'
sleep 1
kill -CONT $bus_pid
soon 'and not for longer' eval '[ "$(sockets)" = $socket_count ]'
is 'it has kept its connection' "$(owner)" "$first"

as 65534 "$dest/client" hoard &
hoarder=$!
ok 'a client hoards answers: that is found' \
	within 30 grep -q 'one of its clients is not reading' service.log
soon 'it has the name again' grep -q 'on the system bus again' service.log
ok 'and answers' \
	eval "timeout $((10 * RIG_SLOW)) '$dest/client' tree | grep -x 'Manager State=running'"
ok 'although that client is still there' kill -0 $hoarder
tap_done
