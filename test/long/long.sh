#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The suite of scripts/check --long: the shell tests in test/long/list, and a sample of the kill
# tables that $CM_SEED selects. Prints TAP. With -n, only prints the tests in the list's format.
set -u
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
. "$top/test/all/lib.sh"
. "$top/test/shell/lib/sample.sh"

sampled_tables=6
export CM_KILLS=${CM_KILLS:-3} CM_SEED=${CM_SEED:-0}
# Nodes with the quick kernel need a third of the processor time.
[ "${CM_KERNEL-}" != quick ] || export CM_RIGS=${CM_RIGS:-3}
unset CM_ALL_STATE CM_CLIENT T S

kill_tables() { grep -lw change_table "$top"/test/shell/6*.sh | xargs basename -s .sh; }

plan() {
	sed 's/#.*//' "$top/test/long/list"
	kill_tables | sample $sampled_tables "$CM_SEED" | sed 's/$/ mixed/'
}

declare -A tests_of=()
while read -r name client; do
	[ -n "$name" ] || continue
	# test/shell/run would ignore a misspelled name among others.
	if [[ ! -e $top/test/shell/$name.sh || ! $client =~ ^(default|mixed|module)$ ]]; then
		echo "Bail out! test/long/list: unknown test or client: $name $client"
		exit 1
	fi
	tests_of[$client]+=" $name"
	[ "${1-}" != -n ] || echo "$name $client"
done < <(plan)
[ "${1-}" != -n ] || exit 0

echo "# to repeat the sample of one kill table:" \
	"CM_SEED=$CM_SEED CM_KILLS=$CM_KILLS CM_CLIENT=mixed test/shell/run -v NAME"
for client in default mixed module; do
	read -ra names <<< "${tests_of[$client]-}"
	[ ${#names[@]} = 0 ] || CM_CLIENT=${client#default} all_shell $client "${names[@]}"
done
all_finish
