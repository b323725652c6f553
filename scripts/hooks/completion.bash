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

# VG/LV of the LVs that have lost redundancy.
_cmirror_dismissable() {
	timeout 3 cmirrorctl stats --openmetrics 2> /dev/null |
		command sed -n 's/^cmirror_alarm{lv="\([^"]*\)",kind="redundancy-lost".*/\1/p'
}

# Sets the caller's `said` to the words before the cursor that are no option and no option's value.
_cmirror_said() { # _cmirror_said OPTIONS-WITH-A-VALUE...
	local i
	said=()
	for ((i = 1; i < cword; i++)); do
		if [[ " $* " == *" ${words[i]} "* ]]; then
			((++i))
		elif [[ ${words[i]} != -* ]]; then
			said+=("${words[i]}")
		fi
	done
}

_cmirror_offer() { COMPREPLY=($(compgen -W "$*" -- "$cur")); }

# The program says what fits here: words, and classes of names (tools/ctl/ctl_verbs.h).
_cmirrorctl() {
	local cur prev words cword split item offers=() wants_files=false
	_init_completion -s || return

	words=("${words[@]:1:cword-1}")
	! "$split" || words+=("$prev")
	for item in $(cmirrorctl --complete "${words[@]}" "$cur" 2> /dev/null); do
		case $item in
		:file) wants_files=true ;;
		:mirror | :lv) offers+=("$(_cmirror_mirrors)") ;;
		:dismissable) offers+=("$(_cmirror_dismissable)") ;;
		:*) ;;
		*) offers+=("$item") ;;
		esac
	done
	_cmirror_offer "${offers[@]}"
	! "$wants_files" || _filedir
}

_cmirror_logdump() {
	local cur prev words cword said
	_init_completion || return

	_cmirror_said ''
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
