# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The examples of the manual pages and of README. Sourced after aux.sh, packages.sh and typed.sh.

# examples_given PAGE BLOCK: shell text for what the page's words say is so before that block.
examples_given() {
	case $1,$2 in
	cmirror.7,1) echo 'lvremove -qq -y vg/data' ;;
	cmirror-logdump.8,2) echo 'lvchange -an vg/data' ;;
	cmirror.conf.5,*) echo "cat > /etc/cmirror/cmirror.conf << 'END'" ;;
	esac
}

# examples_then PAGE: and after each of its blocks.
examples_then() {
	case $1 in
	cmirror.conf.5)
		printf '%s\n' END 'systemctl restart cmirrord clvmd' \
			'! journalctl -u cmirrord -u clvmd | grep -F cmirror.conf || exit 1' \
			': > /etc/cmirror/cmirror.conf'
		;;
	esac
}

# What runs until ^C has run well if it is still there after some seconds.
examples_prelude() {
	cat <<-'END'
		set -e -o pipefail
		cd "$(mktemp -d)"
		endless() { timeout 5 "$@" > /dev/null || [ $? = 124 ]; }
		dbus-monitor() { endless dbus-monitor "$@"; }
		gdbus() {
			if [ "$1" = monitor ]; then endless gdbus "$@"; else command gdbus "$@"; fi
		}
		cmirrorctl() {
			case " $* " in
			*" watch "* | *" top "*) endless cmirrorctl "$@" ;;
			*) command cmirrorctl "$@" ;;
			esac
		}
	END
}

# examples_blocks PAGE FOLDER: each as a file 1, 2, ... there, in roff.
examples_blocks() {
	awk -v to="$2" '
		/^\.SH/ { is_examples = /EXAMPLE/ }
		/^\.(fi|EE)/ { file = "" }
		file { print > file }
		is_examples && /^\.(nf|EX)/ { file = to "/" ++count }' "$1"
}

examples_rendered() { # examples_rendered FILE
	{ printf '%s\n' .nf '.pl 1'; cat "$1"; } | groff -Tascii -P-cbou
}

examples_page() { # examples_page FILE
	local page=${1##*/} blocks block=1
	blocks=$(mktemp -d "$RIG_DIR/blocks.XXXXXX")
	examples_blocks "$1" "$blocks"
	[ -e "$blocks/1" ] || die "$page: EXAMPLES without a block (.nf or .EX) that could be run"
	{
		examples_prelude
		for ((; ; block++)); do
			[ -e "$blocks/$block" ] || break
			examples_given "$page" $block
			examples_rendered "$blocks/$block"
			examples_then "$page"
		done
	} > "$RIG_DIR/example-$page"
	echo "$page: $((block - 1)) blocks"
	on 1 bash "/host/example-$page" || die "an example of $page has failed"
	on 1 'cmirrorctl resync resume; cmirrorctl resync rate unlimited; lvchange -asy vg/data'
	wait_sync vg/data 300
}

# What README says to type on this machine cannot run inside a test: it runs the tests. So here is
# who does; any other command fails.
examples_is_run_elsewhere() {
	case $1 in
	scripts/demo) grep -q 'scripts/demo" --client' "$RIG_SRC/test/all/demo.sh" ;;
	scripts/check) grep -q '^scripts/check ' "$RIG_SRC/.ci/run" ;;
	*) false ;;
	esac
}

# The picture is of one moment: figures, cells, and who copies may be others.
examples_session() {
	sed -n '/^    n[0-9]# /,/^[^ ]/s/^    //p' "$RIG_SRC/README.md" | LC_ALL=C.UTF-8 sed -E '
		/^n[0-9]# /b
		/ MiB to copy/s/.*/... to copy.../
		/^[A-C][a-c] n/{s/,.*/.../; b}
		/^ *[0-9]+( MiB)? [^ ]+$/{s/[^ ]+$/.../; b}
		s/[0-9.]+%/...%/'
}

# In README, indented by four, is a command with its comment, or a session with prompts.
examples_readme() {
	local command
	while read -r command _; do
		examples_is_run_elsewhere "$command" || die "README: nobody runs $command"
	done < <(sed -n '/^    n[0-9]# /,/^[^ ]/d; /^    [^ ]/p' "$RIG_SRC/README.md")
	throttle 1
	typed_block 7< <(examples_session)
	throttle 100
	wait_sync vg/data 300
}
