#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Breaks one rule of cmirror-dlmd's cores at a time: unit/test_heartbeat must notice each.
set -u
cd "$(dirname "$0")/../.." || exit
. test/lib/tap.sh
dir=$(mktemp -d) || exit
trap 'rm -rf "$dir"' EXIT
member=lib/cluster/o2cb_member.c exchange=lib/cluster/o2cb_exchange.c
partition=lib/cluster/o2cb_partition.c group=lib/cluster/o2cb_group.c
control=daemons/cmirror-dlmd/control.c

compile() { "${CC:-cc}" -O1 -w -D_GNU_SOURCE -I. "$@"; }
for file in $member $exchange $partition $group $control base/{assert,buf,hash}.c test/lib/tap.c \
	test/unit/{heartbeat_sim,test_heartbeat}.c; do
	compile -c -o "$dir/${file##*/}.o" "$file" || exit
done
ar rc "$dir/all.a" "$dir"/*.o

outcome() { # outcome FILE SED
	sed "$2" "$1" > "$dir/mutant.c"
	compile -o "$dir/test" "$dir/mutant.c" "$dir/all.a" || return
	if "$dir/test" 400 | grep -q '^not ok'; then echo caught; else echo passes; fi
}
mutant() { is "$1" "$(outcome "$2" "$3")" caught; }

is 'the unchanged cores' "$(outcome $member '')" passes
mutant 'no time for the last feeding' $member 's/2 \* times.watchdog_ms/times.watchdog_ms/'
mutant 'one region is a majority' $member 's/2 \* count > m->region_count/count > 0/'
mutant 'all regions are needed' $member 's/2 \* count > m->region_count/count == 3/'
mutant 'the lease never expires' $member 's/else if (!has_lease(m, now_ms))/else if (0)/'
mutant 'a lease without o2hb' $member 's/if (is_own && o2cb_pulse.*/if (is_own)/'
mutant 'half the dead time' $member 's/from_ms + dead_ms/& \/ 2/'
mutant 'no common interval' $member 's/m->region\[i\].changed_ms\[node\] <= from_ms && //'
mutant 'an announcement is proof' $member 's/ + o2cb_times(dead_ms).reset_ms//'
mutant 'a running kernel is ignored' $member 's/? KERNEL_QUIET_MS :/? 0 :/'
mutant 'a missing watchdog is ignored' $member 's/record->has_watchdog ?/1 ?/'
mutant 'a fenced node goes on' $member 's/if (m->own.ended_epoch\[m->self\] >=.*/if (0)/'
mutant 'no wait for the last epoch' $member 's/ && !is_current(m, m->self)//'
mutant 'a join without network' $member 's/ && !o2cb_member_unanswered(m, now_ms)//'
mutant 'a join without reading back' $member 's/enter(m, O2CB_ANNOUNCING/enter(m, O2CB_MEMBER/'
mutant 'a wait for a replaced epoch' $member 's/if (m->phase < O2CB_MEMBER && .*/if (0)/'
mutant 'dead nodes vote' $member 's/m->times.settle_ms . 2/m->times.network_ms/'
mutant 'no settling time' $member 's/ + m->times.settle_ms//'
mutant 'a merge undoes a departure' $member 's/(c->departed | ~present)/~present/'
mutant 'a merge restores quorum' $member 's/ && !c->has_lost_quorum//'
mutant 'suspects stop nothing' $control '/hash_pair(hash, members & in->suspects/d'
mutant 'a join beside a suspect' $control 's/ls->waiting_for || in->acked/in->acked/'
mutant 'the highest node wins' $partition 's/score > best_score/score >= best_score/'
mutant 'quorum is ignored' $partition 's/side & quorate ?/0 ?/'
mutant 'old tables are accepted' $exchange 's/version > link->value/version != link->value/'
mutant 'tables of strangers' $exchange 's/if (!is_member(m, node, datagram.*/if (0)/'
mutant 'a clean leave is a failure' $group 's/else if (generation != node->generation)/else if (0)/'
mutant 'a join without acknowledgement' $control 's/ || in->acked_version <.*/)/'
mutant 'rounds are not compared' $control 's/entry->round != ls->entry.round/0/'
mutant 'members are not compared' $control 's/entry->members_hash != ls->entry.members_hash/0/'
mutant 'a higher round is ignored' $control 's/ && round == ls->entry.round//'
mutant 'a rejoin is not noticed' $control 's/epoch, entry->join_version)/epoch, 0)/'
mutant 'disconnect before stop' $control 's/.. Stop first.*/follow_nodes(c, in);/'
mutant 'release at once' $control 's/if (entry && entry->members & .*/if (0)/'
mutant 'regions may differ' $control 's/if (entry && entry->region_id != .*)/if (0)/'
mutant 'a withdrawal is a leave' $control 's/if (is_withdrawal)/if (0)/'
mutant 'release before the replay' $control 's/ | ls->withdrawn//'
mutant 'release before the kernel has acted' $control 's/ | ls->former_withdrawn//'
mutant 'an older member is ignored' $control 's/ && in->node\[n\].can_recover//'
mutant 'an older kernel recovers' $control 's/is_withdrawn && c->can_recover/is_withdrawn/'
mutant 'a removal is not repeated' $control '/ls->former |=/d'
mutant 'a withdrawal is not repeated' $control '/ls->former_withdrawn |=/d'
tap_done
