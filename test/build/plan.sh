#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# test/shell/run: no selection, shard or new boot loses a script or runs one twice.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
cd "$CM_TOP_SRCDIR/test/shell" || exit 1
unset T S CM_SEED CM_KERNEL CM_RIG_OPTIONS CM_ENGINE

names() { grep -oP '/\K[0-9][^/ ]*(?=\.sh)' | sort; }
all=$(printf '/%s\n' [0-9]*.sh | names)
is 'every script names a subject' "$(grep -L '^# subjects: [a-z]' [0-9]*.sh)" ''
is 'every subject has a script' "$(grep -oE '^\w+' subjects | xargs printf '@%s\n' |
	xargs ./run -n | names)" "$all"
is 'a subject selects its scripts' "$(./run -n @pvmove | names)" \
	"$(grep -l '^# subjects:.* pvmove' ./*.sh | names)"
is 'the shards have each script once' \
	"$(for k in 1 2 3; do ./run -n -a --shard $k/3; done | names)" "$all"
plan=$(./run -a --plan)
is 'so have the boots' "$(names <<< "$plan")" "$all"
without=$(grep -v -e '--module all' <<< "$plan" | names)
is 'a node lacks the module only if the script says so' "$without" \
	"$(grep -lE '^# rig: .*--module [^a]' ./*.sh | names)"
ok 'that frozen path gets no more scripts' test "$(grep -vc -e -release <<< "$without")" -le 30
is 'scripts that measure run alone' "$(grep -e --alone <<< "$plan" | names)" \
	"$(grep -lx '# alone' ./*.sh | names)"
short=$(./run --plan | grep -v -e '--module none' | cut -f2 | xargs grep -h '^# subjects:')
for subject in activation arrays changes cluster health policy pvmove scrub snapshots; do
	like "the short suite has $subject with the module" "$short" " $subject\b"
done
while read -r old new; do
	number=${old%%-*}
	[[ $new != "$number"-* ]] || number=$old	# other scripts may share that number
	is "the former $old still runs" "$(./run -n "$number" "$old" | names)" "$new"
done < <(grep -v '^#' merged)
is 'a path names a script' "$(./run -n "$PWD"/202-*)" "$(./run -n '2?2' | sed -n 1p)"
ok 'the scripts of cmirror-test exist' \
	xargs ./run -n < <(sed '/^#/d' ../../debian/cmirror-tests.scripts)
# The budget of scripts/check --full. Lower it when you can; a new script must displace another.
full_minutes=110
minutes=$(python3 lib/plan.py full-minutes 2>&1)
ok "a full run takes $minutes processor minutes" test "$minutes" -le $full_minutes
is 'consecutive seeds reach every script that is not left to a release' \
	"$(for seed in 1 2 3 4 5 6; do CM_SEED=$seed ./run -n --full; done | names | uniq)" \
	"$(S=$(sed -n 's/^0 of //p' ../long/turns) ./run -n -a | names)"
like 'an unknown subject is refused' "$(./run -n @snapshot)" '^Bail out! no subject .* snapshots '
for shard in 0/2 3/2 2; do
	like "so is the shard $shard" "$(./run -n --shard $shard)" '^Bail out! --shard'
done
like 'and a count of kills' "$(CM_KILLS=all ./run --plan)" '^Bail out! CM_KILLS'
like 'and an unknown name to leave out' "$(S=@snapshot ./run -n)" '^Bail out! no subject'

# A rig that runs one script per boot, and fails the second.
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$CM_TOP_SRCDIR" || exit 1
cp -r --parents test/{times,rig/limits.sh} test/shell/{run,lib,merged,profiles,subjects} \
	scripts/save-times "$dir"
cd "$dir" && mkdir layer && touch configure test/shell/20{1,2,3}-a.sh || exit 1
install /dev/stdin test/rig/rig << 'END'
#!/bin/bash
while [ "$1" != --each ]; do shift; done
[[ $2 == */202-* ]] && echo "FAILED  $2 (status 1)" || echo "ok      $2 (2 s, 1 s CPU)"
[ $# = 2 ] || [ -e dies ] || echo "left    ${*:3}"
[ ! -e dumps ] || [ $# != 2 ]
END
results() { test/shell/run -j1 -i layer | sed -n 's/ok . - \(...\).*/\1/p' | xargs; }
is 'what a rig leaves gets a new one, but a failure is not retried' "$(results)" '201 not 202 203'
touch dumps
is 'a rig that fails afterwards fails its last script' "$(results)" '201 not 202 203 not 203'
touch dies
is 'a rig that ends early fails the rest' "$(results)" '201 not 202 not 203'

printf 'shell/%s\n' '201-a 1 1' '201-a 900 800' '202-a 9 9' '203-a 9 9' > measured
scripts/save-times measured
is 'the last times of existing scripts are saved' "$(grep ^shell/ test/times)" "$(sed 1d measured)"
is 'and balance the shards' "$(test/shell/run -n --shard 2/2 | names | xargs)" '202-a 203-a'
like 'other text is refused' "$(scripts/save-times test/shell/run 2>&1)" 'expected NAME WALL CPU'

# Three scripts on one boot of three nodes, which takes 9 s.
minutes() { echo "$*" > test/long/turns && python3 test/shell/lib/plan.py full-minutes 2>&1; }
mkdir test/long
printf 'shell/%s\n' '201-a 1 111' '202-a 1 60' '203-a 1 180' > test/times
is 'the budget counts all scripts, and their boot' "$(minutes)" 6
is 'of a group, it counts the dearest turn' "$(minutes 1 of 201 202) $(minutes 0 of 203)" '5 3'
like 'a group with an unknown script is refused' "$(minutes 1 of 201 204)" 'no shell test is called'
like 'so is a script in two places' "$(minutes 1 of 201 20?)" '201-a is named twice'
touch test/shell/204-a.sh
like 'and one that was never measured' "$(minutes)" '204-a is not in test/times'

passes() { latency_check write "$@" > /dev/null 2>&1 && echo yes || echo no; }
export RIG_SLOW=6
is 'alone, a latency bound is exact' "$(RIG_ALONE=1 passes 15 10 5) $(RIG_ALONE=1 passes 16 10 5)" \
	'yes no'
is 'under load, it is a hang limit' "$(passes 65 10 5) $(passes 66 10 5)" 'yes no'
is 'a missing measurement fails' "$(passes '' 10)" no
echo '# subjects: log' > script
is 'so does a bound outside the latency tests' "$(RIG_SCRIPT=script passes 1 10)" no
tap_done
