#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Which program lvm and lvm.plain run, for commands, scripts and the shell. cmlvm is a stand-in.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
src=$(realpath "$CM_TOP_SRCDIR") build=$(realpath "$CM_TOP_BUILDDIR")
cd "$dir" || exit 1
mkdir -p sbin lib/cmirror links
plain=$(sed -n 's/^LVM = //p' "$build/make.tmpl")
export PATH=$dir/sbin:$PATH HOME=$dir LVM_SYSTEM_DIR=$dir LVM_SUPPRESS_FD_WARNINGS=1

compile() {
	${CC:-cc} -D_GNU_SOURCE -DCM_SBIN_DIR="\"$dir/sbin\"" -DLVM_PATH="\"$plain\"" -I"$src" "$@"
}
make_value() { make -s -C "$build/tools" --eval "show: ; @echo $1" show; }
read -ra shared <<< "$(make_value "\$(PRELOAD_SOURCES)") lib/lvm/lvm_plain.c"
shared=("${shared[@]/#/$src/}" "-DCM_RUN_DIR=\"$PWD\"")
compile -o sbin/lvm.cmirror "$src"/tools/lvm/*.c "${shared[@]}"
compile -o lib/cmirror/lvm-shell.so -shared -fPIC -fvisibility=hidden \
	"$src"/tools/lvm/{preload/*,dispatch,command_line}.c "${shared[@]}"
compile -o sbin/cmlvm -xc - << 'END'
#include <stdio.h>
#include <stdlib.h>
int main(int argc, char **argv)
{
	for (int i = 0; i < argc; i++)
		printf("<%s>", argv[i]);
	puts(getenv("LD_PRELOAD") ?: "");
	fflush(stdout);
	return getenv("CHILD") && system(getenv("CHILD")) ? 5 : 0;
}
END
for link in sbin/{lvm,lvm.plain} links/{lvs,lvremove}; do
	ln -s "$dir/sbin/lvm.cmirror" "$link"
done

result() { "$@" 2> /dev/null; echo "status $?"; }
is_as_plain() { is "lvm $* is LVM's" "$(result lvm "$@")" "$(result "$plain" "$@")"; }
help='lvremove - Remove'

unlinked='lvpoll pvresize vgexport vgmerge vgmknodes vgrename'
links=$(make_value "\$(sort \$(CMLVM_LINKS) $unlinked)")
is 'exactly the changing commands go to cmlvm' "$(
	for command in $(lvm help 2>&1 | awk '/^  [a-z]+ /{ print $1 }'); do
		lvm "$command" --help 2>&1
	done | sed -n 's/^<\(.*\)><--help>$/\1/p' | LC_ALL=C sort | xargs)" "$links"
is 'with their arguments' "$(lvm lvremove '' 'a b')" '<lvremove><><a b>'
is "also by lvm2's link" "$(links/lvremove x)" '<lvremove><x>'
like 'another link goes to LVM' "$(links/lvs --help 2>&1)" 'lvs - Display'
like 'and so does lvm.plain' "$(lvm.plain lvremove --help 2>&1)" "$help"
for word in --help --version formats nonsense '' no/lvremove; do is_as_plain "$word"; done

like 'descendants of a command get plain LVM' \
	"$(CHILD='CHILD= lvm lvremove --help; :' lvm lvresize 2>&1)" "$help"
is 'but not after it has ended' \
	"$(CMIRROR_COMMAND_PID=$(sh -c 'echo $$') lvm lvremove)" '<lvremove>'

printf '%s\n' "#!$dir/sbin/lvm" "lvremove 'a b' \"\" c#d # e" '' formats /x/vgck exit vgck > script
chmod +x script
wanted=$'<lvremove><a b><><c#d>\n  lvm2\n<vgck>'
is 'a script' "$(lvm script 2> /dev/null)" "$wanted"
is 'an executable script' "$(./script 2> /dev/null)" "$wanted"
is 'it ends at a failure' "$(CHILD=false result lvm script)" $'<lvremove><a b><><c#d>\nstatus 5'
is 'the shell' "$(lvm < script 2> /dev/null | grep -v '^lvm>')" "$wanted"
like 'which allows the word lvm' "$(lvm <<< 'lvm vgck' 2>&1)" '<vgck>'
like "lvm.plain's shell" "$(lvm.plain <<< 'lvremove --help' 2>&1)" "$help"
like "lvmdbusd's shell gets a log" "$(
	mkdir profile && echo 'global/units="b"' > profile/lvmdbusd.profile
	CHILD='echo why >&2; false' LVM_COMMAND_PROFILE=lvmdbusd LVM_REPORT_FD=7 \
		lvm <<< $'vgck\nlastlog' 7>&1 &> /dev/null | sed -n 2p)" '"why ".*_code":"5"}]}$'
cp script formats
echo formats > no-magic
echo '#!' > empty
printf '#!\n%s\n' script > nested
printf '#!\nformats #%0300d\n' 0 > long
printf '#!\nvgck %s\n' "$(echo {1..63})" > many-words
for file in formats no-magic empty nested long many-words links; do is_as_plain $file; done

rm lib/cmirror/lvm-shell.so
is 'no shell without the library' "$(result lvm < script)" 'status 127'
rm sbin/cmlvm
like 'without cmlvm, as early in the boot' "$(lvm lvremove --help 2>&1)" "$help"
tap_done
