#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the third release have lost power. The current build keeps their policy, failure
# domains and scrub record, refuses to fork their metadata, and completes a mirror that they created
# with a domain missing.
# long
# subjects: policy releases
# rig: pair-arrays --size 128M
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

stored_check() { # stored_check NODE
	on "$1" cmirrorctl policy --json vg | jq -e "contains($(< "$recording/policy"))"
	scrub_wait "$1" data "contains($(< "$recording/scrub"))"
}

# For arrays_return: the tags of the policy and the domains stay.
metadata_is_clean() {
	local said
	said=$(on 1 lvs --noheadings -o lv_tags,vg_tags,lv_skip_activation vg 2>&1 |
		sed -E 's/cmirror_(mirrors=1|domain=(east|west)),?//g')
	[[ $said != *[![:space:]]* ]] || check_say "lvs: $said"
}

recording_load 6e8a77c policy
arrays_start '1 2' a b

echo "== only the metadata witnesses know that the east is outdated"
check_refusal 1 'has seen newer metadata' vgchange --addtag fork vg

echo "== the west alone"
on_all dmsetup remove --retry a b
array_restore c
on_all lvchange -aay vg/data vg/late
legs_wait 'failed current'
legs_wait 'current failed' vg/late
torn_settle data
for lv in data late; do contents_check '1 2' $lv; done
for n in 1 2; do stored_check $n; done

echo "== the east returns"
arrays_return 4096 28672 'a b' data late
stored_check 1

echo "== a new LV gets a leg in each domain, and a mirrored log"
on 2 lvcreate -qq -L 4M -n new vg
on 2 lvs -a -o lv_name vg | has new_mlog_mimage_1
check_domains new 'east west'
recording_close a b c
