#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Log format 2 on one node: the preflight with missing and damaged copies, and a witness file that
# keeps a stale leg from starting after a reboot.
# long
# subjects: arrays log
# shellcheck source=test/shell/lib/one-legs.sh
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one-legs.sh"
preflight="preflight uuid=$uuid logdev=$(majmin $dm/cmt-log) len_sect=32768 region_size_sect=1024"
preflight+=" gen=2 leg_args=\"${leg_args[*]}\""
deactivate() { mirror_remove cmt && until_true 20 "a closed log" key_is logs 0; }

replies "$preflight" ok
key_is witness_failed 0
fails dmsetup load cmt --table "$(table_stock $dm/cmt-log 1024 $dm/cmt-leg0 $dm/cmt-leg1)"
deactivate
replies "$preflight" ok

say "it starts on the second array alone, if all witnesses agree"
array_set 0 error
replies "$preflight" ok
table_load
replies "$pin_request missing=1 timeout_ms=30000" pin=refused pin_refusal=no-witness
pin_and_resume missing=1 witnesses_complete=1
legs_become "failed current"
region_write 5
deactivate
array_set 1 error
replies "$preflight" 'error -5 .*cannot be read.*'

say "after a reboot, the first array alone is refused"
as_after_reboot
array_set 0 linear
table_load
replies "$pin_request missing=2 witnesses_complete=1 timeout_ms=30000" pin=refused pin_refusal=stale
deactivate

say "with both, the newer copy counts"
array_set 1 linear
replies "$preflight" ok
fill $dm/cmt-log0
replies "$preflight" ok
table_load
pin_and_resume
holds_data $dm/cmt
leg_return 0
deactivate
