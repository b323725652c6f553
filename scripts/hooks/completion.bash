# shellcheck shell=bash disable=SC2207
# SPDX-License-Identifier: GPL-2.0-only
# Completion of cmirrorctl and cmirror-logdump, for the package bash-completion.

# VG/LV of the clustered mirrors that are active here. From the kernel's tables, which come without
# a word of cmirrord or lvm: a key must not wait for either.
_cmirror_mirrors() {
	dmsetup table --target mirror 2> /dev/null | command sed -nE '
		/^[^ ]+: [0-9]+ [0-9]+ mirror (userspace|cmirror-disk|cmirror-core) /!d
		s/: .*//; s/--/ /g; s,-,/,; s/ /-/g; p'
}

_cmirror_offer() { COMPREPLY=($(compgen -W "$*" -- "$cur")); }

# The program says what fits here, within 3 s whatever hangs (tools/ctl/ctl_complete.c).
_cmirrorctl() {
	local cur prev words cword split item items listed='' wants_files=false
	_init_completion -s -n :@ || return

	words=("${words[@]:1:cword-1}")
	! "$split" || words+=("$prev")
	items=$(cmirrorctl --complete "${words[@]}" "$cur" 2> /dev/null)
	[[ $items != *:mirror* ]] || items+=$'\n'$(_cmirror_mirrors)
	[[ $cur != *,* ]] || listed=${cur%,*},
	while read -r item; do
		[ "$item" != :file ] || wants_files=true
		[[ $item == [!:]* && $listed$item == "$cur"* ]] && COMPREPLY+=("$listed$item")
	done <<< "$items"
	! "$wants_files" || _filedir
	__ltrim_colon_completions "$cur"
}

_cmirror_logdump() {
	local cur prev words cword word said=()
	_init_completion || return

	for word in "${words[@]:1:cword-1}"; do
		[[ $word == -* ]] || said+=("$word")
	done
	if [[ $cur == -* ]]; then
		_cmirror_offer --all --help --version
	elif [ ${#said[@]} = 0 ]; then
		_cmirror_offer show verify compare
	else
		_filedir
	fi
}

complete -F _cmirrorctl cmirrorctl
complete -F _cmirror_logdump cmirror-logdump
