#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What a stranger types: wrong and missing arguments give one line that names what is wrong, the
# right exit status, and nothing else happens. No daemon, no device.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
export LVM_SUPPRESS_FD_WARNINGS=1
for p in tools/{cmlvm/cmlvm,cmirrorctl,cmirror-logdump} daemons/clvmd/clvmd \
	daemons/cmirrord/cmirrord daemons/csnapd/csnapd daemons/cmirror-dbusd/cmirror-dbusd; do
	ln -s "$(realpath "$CM_TOP_BUILDDIR/$p")" "$dir/"
done
commands='lvcreate lvchange vgchange lvremove lvextend lvreduce lvresize lvconvert lvrename
	vgreduce vgcfgrestore vgck vgextend vgimport
	pvchange pvck pvcreate pvmove pvremove vgcreate vgimportclone vgremove vgsplit'
for p in $commands lvm; do
	ln -s cmlvm "$dir/$p"
done

# says CODE PATTERN COMMAND...
says() {
	local code=$1 pattern=$2 out status
	shift 2
	out=$(timeout $((20 * RIG_SLOW)) "$dir/$1" "${@:2}" 2>&1 < /dev/null)
	status=$?
	is "$*: exit status" "$status" "$code"
	like "$*" "$out" "$pattern"
}

says 2 '^cmirrorctl: which command: status, watch' cmirrorctl
says 2 '^cmirrorctl: unknown command: frobnicate' cmirrorctl frobnicate
says 2 '^cmirrorctl: unknown option: --bogus$' cmirrorctl --bogus status
says 2 '^cmirrorctl: unknown option: --json=3$' cmirrorctl --json=3 status
says 2 '^cmirrorctl: unknown option: -j$' cmirrorctl -jx status
says 2 '^cmirrorctl: unknown option: -x$' cmirrorctl status -x
says 2 '^cmirrorctl: unexpected argument: vg/x$' cmirrorctl log vg/x
says 2 '^cmirrorctl: unexpected argument: vg/x$' cmirrorctl doctor vg/x
says 2 '^cmirrorctl: resync needs a subcommand: pause, .* or start$' cmirrorctl resync
says 2 '^cmirrorctl: resync needs a subcommand: pause, .* or start$' cmirrorctl resync vg/x
says 2 '^cmirrorctl: which node' cmirrorctl confirm-off
says 2 '^cmirrorctl: which mirror' cmirrorctl dismiss
says 2 '^cmirrorctl: unexpected argument' cmirrorctl cluster vg/data
says 3 '^cmirrorctl: unexpected argument' cmirrorctl health --cluster vg/data
says 2 '^cmirrorctl: which rate' cmirrorctl resync rate
says 2 '^cmirrorctl: a rate is like 50M.*: vg/x$' cmirrorctl resync rate vg/x
says 2 '^cmirrorctl: which mirror' cmirrorctl check --repair
says 2 'which mirror' cmirrorctl scrub start --repair
says 2 'from needs: --repair' cmirrorctl check --from @a vg/x
says 2 'takes one PV' cmirrorctl check --repair --from @a --from @b vg/x
says 2 'needs the good leg' cmirrorctl resync start vg/x
says 2 'one of them' cmirrorctl scrub start --repair --older-than 1 vg/x
says 2 'needs a subcommand' cmirrorctl scrub
says 2 'from 1 to 3650' cmirrorctl scrub start --older-than 0
says 2 '^cmirrorctl: --repair is not an option of: status$' cmirrorctl status --repair
says 2 '^cmirrorctl: a value is missing: --svg$' cmirrorctl map --svg
says 2 '^cmirrorctl: --color is auto, always or never: red$' cmirrorctl --color=red status
says 2 '^cmirrorctl: --interval is from 0.1 .*: nan$' cmirrorctl watch --interval nan
says 2 '^cmirrorctl: --output needs' cmirrorctl stats --output x
says 2 '^cmirrorctl: unexpected argument: v/l$' cmirrorctl stats --openmetrics --output x v/l
says 2 '^cmirrorctl: one of them' cmirrorctl stats --json --openmetrics
says 2 '^cmirrorctl: --timeout is from 1 to 500' cmirrorctl report --timeout 0
says 2 '^cmirrorctl: notify needs a subcommand: test, status or monitor$' cmirrorctl notify
says 0 '^cmirrorctl [0-9]' cmirrorctl --version
says 0 '^Usage: cmirrorctl COMMAND' cmirrorctl -h
says 0 '^Usage: cmirrorctl COMMAND' cmirrorctl --help --bogus
says 0 '^Usage: cmirrorctl leg online ' cmirrorctl help leg online
says 0 '^Usage: cmirrorctl health ' cmirrorctl -h health
says 0 '^  scrub cancel  ' cmirrorctl scrub --help
says 2 "^Try 'cmirrorctl scrub start --help'" cmirrorctl scrub start --json

fits_screen() { expand | awk 'length > 80 || NR > 24 { print "too much: " $0 }'; }
is 'the main help fits a screen' "$("$dir/cmirrorctl" --help | fits_screen)" ''
while read -ra words; do
	help=$("$dir/cmirrorctl" "${words[@]}" --help)
	like "${words[*]} has its own help" "$help" "^Usage: cmirrorctl ${words[*]} .OPTION"
	is 'which fits a screen' "$(fits_screen <<< "$help")" ''
	like 'and the main help names it' "$("$dir/cmirrorctl" --help)" " ${words[0]}( |\$)"
done < <("$dir/cmirrorctl" --help --all | grep '^  ' | cut -c 3-18)

dump=cmirror-logdump
echo text > "$dir/short"
yes | head -c 1M > "$dir/other"
says 2 "^$dump: which command: show, verify" $dump
says 2 "^$dump: unknown command: /dev/null\$" $dump /dev/null
says 2 "^$dump: unrecognized option .*--bogus" $dump --bogus show x
says 2 "^$dump: show: which device\$" $dump show
says 2 "^$dump: compare: with which device\$" $dump compare a
says 2 "^$dump: unexpected argument: b\$" $dump verify a b
says 2 "^$dump: .*/cm-no-such-device" $dump show /cm-no-such-device
says 2 "^$dump: .*/dev/null" $dump show /dev/null
says 2 "^$dump: .*/short: 5 bytes are too few" $dump compare "$dir/other" "$dir/short"
says 1 '/other: no header of a mirror log' $dump verify "$dir/other"
says 0 "^$dump [0-9]" $dump --version
says 0 "^Usage: $dump" $dump -h

for d in clvmd cmirrord csnapd; do
	says 2 "^$d: --log-level loud: must be err, warn, info or debug\$" $d --log-level loud
	says 2 "^$d: --cluster moon: must be corosync or local\$" $d -f --cluster moon
	says 2 "^$d: unexpected argument \"now\"\$" $d -f now
	says 2 'unrecognized option .*--bogus' $d --bogus
	says 2 'requires an argument' $d --cluster
	says 0 "^$d .*[0-9]" $d -V
	says 0 'log-level' $d --help
done

says 2 '^csnapd: give only one request$' csnapd --status --wait x
says 1 '^csnapd: invalid store "../x": it must have 64' csnapd --detach ../x
says 1 '^csnapd: attach needs a value for origin_uuid$' csnapd --attach store=x

d=cmirror-dbusd
says 2 "^$d: --log-level loud: must be err, warn, info or debug\$" $d --log-level loud
says 2 "^$d: --socket here: must be an absolute path\$" $d --socket here
says 2 "^$d: unexpected argument \"now\"\$" $d -f now
says 2 'unrecognized option .*--bogus' $d --bogus
says 0 "^$d .*[0-9]" $d -V
says 0 'log-level' $d --help
says 2 '^clvmd: --name "": must be 1 to 15 characters$' clvmd --name ''
says 2 '^clvmd: --name "0123456789abcdef": must be 1 to 15' clvmd --name 0123456789abcdef

says 3 '^usage: cmlvm' cmlvm
says 3 '^cmlvm: unknown option: --bogus$' cmlvm --bogus
says 0 '^usage: cmlvm' cmlvm -h
says 0 '^cmlvm [0-9]' cmlvm --version

# The commands: what is not ours to judge is said by stock lvm, in its words.
for c in 'lvcreate' 'lvchange' 'lvremove' 'lvm lvcreate' 'cmlvm lvcreate' 'cmlvm lvm lvremove'; do
	# shellcheck disable=SC2086
	says 3 'No command with matching syntax recognised' $c
done
says 3 'unrecognized option .*--bogus' lvcreate --bogus -m1 -L 1G vg
says 3 'Invalid argument for --activate: zz' lvchange -azz vg/lv
says 3 'Option -a/--activate may not be repeated' lvchange -asy -an vg/lv
says 3 'Option -a/--activate may not be repeated' vgchange -asy -an vg
says 5 'Volume group "cm-no-such-vg" not found' lvcreate -m1 -L 1G -n x cm-no-such-vg
says 5 'Volume group "cm-no-such-vg" not found' lvchange -asy cm-no-such-vg/x
says 5 'Volume group "cm-no-such-vg" not found' vgchange -aln cm-no-such-vg
says 5 'Volume group "cm-no-such-vg" not found' lvremove cm-no-such-vg/x
says 3 'No command with matching syntax recognised' lvextend -L 1G
says 3 'Please specify either size or extents but not both' lvreduce -l 1 -L 1G cm-no-such-vg/x
says 3 'unrecognized option .*--alloc' lvreduce --alloc normal -L 1G cm-no-such-vg/x
says 3 "invalid option -- 'm'" lvresize -m1 -L 1G cm-no-such-vg/x
says 5 'Volume group "cm-no-such-vg" not found' lvconvert cm-no-such-vg/x
says 5 'Volume group "cm-no-such-vg" not found' lvextend --size +1G cm-no-such-vg/x
says 5 'Volume group "cm-no-such-vg" not found' lvconvert --re-pair cm-no-such-vg/x
for c in $commands; do
	says 0 "^ *$c - " $c --help
	says 0 'LVM version:' $c --version
done
tap_done
