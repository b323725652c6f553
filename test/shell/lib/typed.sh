# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Types what a document tells its reader to type. Sourced after aux.sh.
#
# typed_document FILE [FIRST LAST]: a Markdown file, or these lines of it. In a block ```console
#
#   n1# COMMAND, all# COMMAND	is run on that node, on all at once; it must succeed
#   build# COMMAND		on this machine, in $typed_tree
#   the lines up to EOF		belong to a command that ends with << EOF
#   any other line		must be a line of that command's output, but for the width of
#				blanks; ... stands for anything
#
# Between blocks <!-- test: NAME ARGS --> calls scene_NAME ARGS, for what the reader does by other
# means, or what befalls them. There is no other way to show a command: a block of another kind
# fails, and so does `a program with arguments` in the text, unless a command begins with it.

typed_said=		# the output of the last command

typed_squeeze() { sed -E 's/[[:space:]]+/ /g; s/^ //; s/ $//'; }

# No test changes the packages of this machine.
typed_build() {
	echo 'APT::Get::Simulate "true";' > "$RIG_DIR/apt.conf"
	cd "$typed_tree" && APT_CONFIG=$RIG_DIR/apt.conf bash -c "$1"
}

typed_run() { # typed_run WHERE COMMAND
	local status=0
	echo "[$SECONDS s] $1# ${2%%$'\n'*}"
	case $1 in
	build) typed_said=$(typed_build "$2" 2>&1) || status=$? ;;
	all) typed_said=$(on_all "$2" 2>&1) || status=$? ;;
	*) typed_said=$(on "${1#n}" "$2" 2>&1) || status=$? ;;
	esac
	[ -z "$typed_said" ] || tail -n 25 <<< "$typed_said" | sed 's/.*\r\(.\)/\1/; s/^/    /'
	# The node may be gone before it has answered.
	[ $status = 0 ] || [ "$status $2" = '255 systemctl reboot' ] || die "status $status: $2"
}

typed_has() { # typed_has LINE
	local line want
	want=$(typed_squeeze <<< "$1" | sed 's/[][*?\\(|]/\\&/g; s/\.\.\./*/g')
	while IFS= read -r line; do
		# shellcheck disable=SC2053 # a pattern is meant
		[[ $line != $want ]] || return 0
	done < <(typed_squeeze <<< "$typed_said")
	die "the document shows a line that the command has not said: $1"
}

# The lines of a block, from descriptor 7.
typed_block() {
	local line where command
	typed_said=
	while IFS= read -r -u 7 line && [ "$line" != '```' ]; do
		if [[ ! $line =~ ^(n[0-9]|all|build)\#\ (.*) ]]; then
			[ -z "$line" ] || typed_has "$line"
			continue
		fi
		where=${BASH_REMATCH[1]} command=${BASH_REMATCH[2]}
		[[ $command != *'<< EOF' ]] || until [ "$line" = EOF ]; do
			IFS= read -r -u 7 line || die "no EOF after: $command"
			command+=$'\n'$line
		done
		typed_run "$where" "$command" 7<&-
	done
}

# typed_only_in_blocks FILE: no command stands where it would not be run.
typed_only_in_blocks() {
	local text span commands
	text=$(sed '/^```console$/,/^```$/d' "$1")
	commands=$(sed -nE 's/^(n[0-9]|all|build)# //p' "$1")
	! grep -E $'^(    |\t| *```| *~~~)' <<< "$text" || die "$1: a block that is not run"
	while IFS= read -r span; do
		# A line of a plan may begin with the name of a program, such as link.
		[[ $span == *' '* && ! $span =~ ^[a-z]+\ [A-Z]+: ]] || continue
		type -P -- "${span%% *}" > /dev/null || [[ $span =~ ^(cm|clvmd|scripts/|test/) ]] ||
			continue
		[[ $'\n'$commands == *$'\n'"$span"* ]] || die "$1: never run: $span"
	done < <(grep -oE '`[^`]+`' <<< "$text" | tr -d '`')
}

typed_document() {
	local line words
	typed_only_in_blocks "$1"
	while IFS= read -r -u 7 line; do
		if [ "$line" = '```console' ]; then
			typed_block
		elif [[ $line =~ ^\<!--\ test:\ (.*)\ --\>$ ]]; then
			read -ra words <<< "${BASH_REMATCH[1]}"
			echo "[$SECONDS s] (${words[*]})"
			"scene_${words[0]}" "${words[@]:1}" 7<&-
		fi
	done 7< <(sed -n "${2:-1},${3:-\$}p" "$1")
}

# typed_chapter FILE HEADING: only the part under "## HEADING".
typed_chapter() {
	local first last
	first=$(grep -nxF "## $2" "$1" | cut -d: -f1) || die "$1 has no chapter $2"
	last=$(awk -v first="$first" 'NR > first && /^## / { print NR; exit }' "$1")
	typed_document "$1" "$first" "$last"
}

# typed_tree_make: $typed_tree, a copy of the sources for build#. Its build/debs has what was
# compiled for this test already (--packages).
typed_tree_make() {
	typed_tree=$RIG_DIR/sources
	mkdir -p "$typed_tree/build"
	tar -C "$RIG_SRC" --null -T "$CM_TOP_BUILDDIR/debs/files" -c | tar -C "$typed_tree" -x
	ln -s "$CM_TOP_BUILDDIR/debs" "$typed_tree/build/debs"
}
