#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Completion in bash, as make install leaves it: the commands and options that --help has, and the
# names of mirrors.
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
export LC_ALL=C COMP_WORDBREAKS=' =:'
make -s -C "$CM_TOP_BUILDDIR/scripts" install DESTDIR="$dir" > /dev/null
BASH_COMPLETION_USER_DIR=$(find "$dir" -name bash-completion)
PATH=$CM_TOP_BUILDDIR/tools:$PATH
. /usr/share/bash-completion/bash_completion

dmsetup() {
	cat <<-END
		vg-data: 0 8192 mirror userspace 4 LVM-x clustered-disk 254:0 4096 2 254:1 0 254:2 0
		my--vg-a--b: 0 8192 mirror cmirror-disk 3 LVM-y 254:4 4096 2 254:5 0 254:6 0
		vg-local: 0 8192 mirror disk 2 254:8 4096 2 254:9 0 254:10 0
	END
}

# tab LINE: what is offered at its end. readline makes a word of each "=".
tab() {
	local COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDS COMP_CWORD COMPREPLY=() function
	read -ra COMP_WORDS <<< "${1//=/ = }"
	[[ $1 != *' ' ]] || COMP_WORDS+=('')
	COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
	__load_completion "${COMP_WORDS[0]}"
	function=$(complete -p "${COMP_WORDS[0]}" | awk '{ print $3 }')
	"$function" 2> /dev/null
	printf '%s\n' "${COMPREPLY[@]}" | sort | xargs
}
commands_of() { "$1" --help --all | sed -n 's/^  \([a-z][a-z-]*\) .*/\1/p' | sort -u | xargs; }
options_of() { "$@" --help | grep -oE -- '--[a-z][a-z-]*' | sort -u | xargs; }

for program in cmirrorctl cmirror-logdump; do
	is "the commands of $program" "$(tab "$program ")" "$(commands_of $program)"
done
is 'the options of cmirror-logdump' "$(tab 'cmirror-logdump show -')" \
	"$(options_of cmirror-logdump)"

while read -ra words; do
	offered=$(tab "cmirrorctl ${words[*]} -")
	is "the options of ${words[*]}" "$offered" "$(options_of cmirrorctl "${words[@]}")"
done < <(cmirrorctl --help --all | grep '^  ' | cut -c 3-18)

touch "$dir/picture.svg"
while IFS='|' read -r line want; do
	is "$line" "$(tab "$line")" "$want"
done <<-END
	cmirrorctl st|stats status
	cmirrorctl status |my-vg/a-b vg/data
	cmirrorctl check --rate 1M v|vg/data
	cmirrorctl log |
	cmirrorctl policy vg --activation |cluster local
	cmirrorctl region create --l|--lockspace
	cmirrorctl leg |offline online
	cmirrorctl leg offline $dir/pi|$dir/picture.svg
	cmirrorctl leg offline /dev/sdb v|vg/data
	cmirrorctl resync |pause rate resume start
	cmirrorctl resync start --f|--from
	cmirrorctl check --repair --from @a v|vg/data
	cmirrorctl resync rate u|unlimited
	cmirrorctl resync rate 1M v|vg/data
	cmirrorctl --color a|always auto
	cmirrorctl --color=n|never
	cmirrorctl --color never wa|watch
	cmirrorctl --color=never wa|watch
	cmirrorctl top --count |
	cmirrorctl map --svg $dir/pi|$dir/picture.svg
	cmirror-logdump --all show $dir/pi|$dir/picture.svg
END

# With the names of a cluster. Test 791 checks that the program finds them.
cmirrorctl() { printf '%s\n' @east @iqn.2020-01.x:b n1 "\$(touch $dir/ran)"; }
while IFS='|' read -r line want; do
	is "$line" "$(tab "$line")" "$want"
done <<-END
	cmirrorctl what-if @e|@east
	cmirrorctl what-if n|n1
	cmirrorctl leg offline /dev/sdb,@e|/dev/sdb,@east
	cmirrorctl what-if @iqn.2020-01.x:|b
END
ok 'a name is never run' test ! -e "$dir/ran"
tap_done
