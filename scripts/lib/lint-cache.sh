# shellcheck shell=bash disable=SC2154 # scripts/lint sets the variables
# SPDX-License-Identifier: GPL-2.0-only
# Remembers which files have passed scripts/lint, in $CM_LINT_CACHE.
#
# An entry is named by the hash of the tools, their options, and the file's path and content. It
# lists the checksums of all that the analysis read, taken before it began, and counts only while
# they match. Paths in the tree are relative, so clones share the entries. Findings are not cached.
cache=$(realpath -m "${CM_LINT_CACHE:-${XDG_CACHE_HOME:-${HOME-}/.cache}/cmirror/lint}")
declare -A cache_folder=()

settings_shell() {
	shellcheck --version
	echo "${SHELLCHECK_OPTS-}"
	grep -E '(^|/)\.shellcheckrc$' "$work/tree" | xargs -rd '\n' sha256sum
}

settings_python() { mypy --version; }
settings_javascript() { cat package-lock.json; }

settings_c() {
	local flags=("${c_flags[@]//"$build"/}")
	"$clang_tidy" --version | grep -v 'Host CPU'
	"${cc[0]}" --version
	echo "${cc[*]} ${flags[*]//"$top"/}"
	cat .clang-tidy "$build/config.h"
}

settings_kernel() {
	settings_c
	sparse --version
	echo "${CM_KERNEL:-uml}"
	dpkg-query -W user-mode-linux linux-source
	grep -E '^(scripts/kernel|kmod/(Kbuild|Makefile.in|compat/))' "$work/tree" |
		xargs -rd '\n' sha256sum
}

# Every file whose name occurs in a line that sources something, and so on.
inputs_shell() {
	awk -v first="$1" '{ name = $0; sub(/.*\//, "", name); paths[name] = paths[name] " " $0 }
	END {
		for (queue[count = i = 1] = first; i <= count; close(queue[i++])) {
			print queue[i]
			while ((getline line < queue[i]) > 0) {
				if (line !~ /(^|[ \t;({])(\.|source)[ \t=]/)
					continue
				for (w = split(line, words, /[^-A-Za-z0-9_.]+/); w; w--)
					for (p = split(paths[words[w]], found); p; p--)
						if (!seen[found[p]]++)
							queue[++count] = found[p]
			}
		}
	}' "$work/tree"
}

inputs_python() { find "${1%/*}" -name '*.py'; }
inputs_javascript() { find "${1%/*}" -type f; }

inputs_c() {
	"${cc[0]}" "${c_flags[@]}" -O2 -M -MT '' "$1" | tr -s ' :\134' '\n' |
		grep -vxF -e '' -e "$build/config.h" |
		xargs -d '\n' realpath -s --relative-base="$top"
}

inputs_kernel() {
	echo "$1"
	grep '^kmod/.*\.h$' "$work/tree"
	[[ $1 != *.h ]] || readlink -f "$(kernel_source_of "$1")" | sed "s|^$top/||"
}

cache_open() { # cache_open LANGUAGE
	local sum
	sum=$({ "settings_$1" && cat scripts/lint scripts/lib/lint-cache.sh; } | sha256sum) ||
		die "cannot identify the analyzers for $1"
	cache_folder[$1]=$cache/$1-${sum:0:16}
	mkdir -p "${cache_folder[$1]}" && touch "${cache_folder[$1]}" && return
	echo "lint: continuing without a cache; CM_LINT_CACHE names another folder" >&2
	cache_folder[$1]=$work
}

cache_entry() { # cache_entry VARIABLE LANGUAGE FILE
	local sum
	# tsc and eslint read the whole folder, so a new file there makes a difference.
	sum=$({ echo "$3"; [ "$2" != javascript ] || inputs_javascript "$3"; } |
		cat - "$3" | sha256sum)
	printf -v "$1" %s "${cache_folder[$2]}/${sum:0:32}.pass"
}

cache_has() { sha256sum --check --strict --status "$1" 2> /dev/null; }

# lint_and_remember LANGUAGE FILE ENTRY
lint_and_remember() {
	local sums
	sums=$("inputs_$1" "$2" 2> /dev/null | xargs -d '\n' sha256sum 2> /dev/null) || sums=
	"lint_$1" "$2" || return
	if cache_has - <<< "$sums"; then
		echo "$sums" > "$3.$$" && mv "$3.$$" "$3"
	fi
	return 0
}

# Entries that have not been used for a month.
cache_prune() {
	local hex='[0-9a-f]'
	find "$cache" -maxdepth 2 -regextype egrep -regex ".*-$hex{16}/$hex{32}\.pass.*" \
		-mtime +30 -delete 2> /dev/null
}
