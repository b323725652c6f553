# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# PostgreSQL on ext4 on $pg_lv. The clients run in the rig's namespace, so that their record of
# commits outlives the server's node. Sourced after modes.sh.

pg_lv=vg/data pg_dir=/mnt pg_mkfs='mkfs.ext4 -q'
pg_rate=60	# transactions per second
pg_bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
[ -x "$pg_bin/initdb" ] || die "PostgreSQL is not installed (scripts/bootstrap --all)"
unset "${!PG@}"
export PGUSER=postgres PGDATABASE=postgres PGHOST

pg_tool() { on "$pg_node" "cd /; runuser -u postgres -- $pg_bin/$1 -D $pg_dir/db ${*:2}"; }
pg_sql() { "$pg_bin/psql" -XAtq -F ' ' -c "$1"; }

pg_start() {
	pg_node=$1 PGHOST=10.78.$1.2
	on "$1" "mount /dev/$pg_lv $pg_dir && rm -f $pg_dir/db/postmaster.pid"
	pg_tool pg_ctl start -s -t 600 -l $pg_dir/db/log
}

pg_stop() {
	pg_tool pg_ctl stop -s -t 600
	pg_tool pg_checksums --check
	on "$pg_node" "umount $pg_dir && e2fsck -fn /dev/$pg_lv"
}

# Small buffers and a small WAL keep the tables going to the disk and back.
pg_create() {
	pg_node=$1
	on "$1" "$pg_mkfs /dev/$pg_lv && mount /dev/$pg_lv $pg_dir && chown postgres $pg_dir"
	pg_tool initdb --data-checksums --no-locale --no-sync --wal-segsize=1 -A trust > /dev/null
	on "$1" "echo 'host all all 10.78.0.0/16 trust' >> $pg_dir/db/pg_hba.conf
		printf '%s\n' \"listen_addresses='*'\" \"unix_socket_directories=''\" jit=off \
			shared_buffers=2MB max_wal_size=8MB >> $pg_dir/db/postgresql.conf
		umount $pg_dir"
	pg_start "$1"
	"$pg_bin/pgbench" -iq
	pg_sql 'CREATE TABLE ledger (run text, client int, nr int, PRIMARY KEY (run, client, nr))'
	{
		"$pg_bin/pgbench" --show-script=tpcb-like 2>&1 | grep -v ^END
		printf '%s\n' '\set nr :nr + 1' \
			"INSERT INTO ledger VALUES (':run', :client_id, :nr);" 'END;'
	} > "$RIG_DIR/transaction"
}

pg_load_start() { # pg_load_start NAME
	"$pg_bin/pgbench" -n -c 4 -R "$pg_rate" -T 86400 -f "$RIG_DIR/transaction" \
		-D nr=0 -D "run=$1" --log --log-prefix="$RIG_DIR/log/commits.$1" \
		"tcp_user_timeout=$((10000 * RIG_SLOW)) keepalives_idle=2 keepalives_interval=2" \
		> "$RIG_DIR/log/pgbench" 2>&1 &
	pg_load=$!
	pg_continues
}

# The server has crashed, so the clients abort.
pg_load_end() { wait "$pg_load" || [ $? = 2 ]; }

pg_count() { pg_sql 'SELECT count(*) FROM ledger'; }
pg_has_reached() { sleep 1 && (($(pg_count) >= $1)); }
pg_continues() {
	wait_for 90 'transactions' pg_has_reached $(($(pg_count) + 5 * pg_rate))
	fails grep -i 'error' "$RIG_DIR/log/pgbench"
}

# Each prints lines of "RUN CLIENT COUNT": what the database has without a gap, and what it has
# acknowledged.
pg_ledger() {
	pg_sql 'SELECT run, client, count(*) FROM ledger GROUP BY 1, 2 HAVING count(*) = max(nr)'
}
pg_acknowledged() (
	cd "$RIG_DIR/log" || exit
	awk '$3 ~ /^[0-9]/ { split(FILENAME, name, "."); count[name[2] " " $1]++ }
		END { for (client in count) print client, count[client] }' commits.*
)

pg_check() { # pg_check LINES
	local ledger run client count
	ledger=$(pg_ledger)
	while read -r run client count; do
		[ "$(sed -n "s/^$run $client //p" <<< "$ledger")" -ge "$count" ] ||
			die "client $client of the $run run has committed $count; found: $ledger"
	done <<< "$1"
	same "$(pg_sql 'SELECT sum(delta) FROM pgbench_history
		UNION SELECT sum(abalance) FROM pgbench_accounts
		UNION SELECT sum(tbalance) FROM pgbench_tellers
		UNION SELECT sum(bbalance) FROM pgbench_branches' | wc -l)" 1 'different totals'
	"$pg_bin/pg_amcheck" --install-missing --heapallindexed --parent-check
	echo "$(pg_count) transactions, $(awk '{ n += $3 } END { print n }' <<< "$1") required"
}
