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

_cmirrorctl_options() { # _cmirrorctl_options COMMAND SUBCOMMAND
	case $1 in
	'') echo --version ;;
	status | log | dump | doctor) echo --json ;;
	cluster | what-if) echo --all --json ;;
	domain) echo --prefer --delete --json ;;
	rescue) case $2 in stop) ;; convert) echo --from --yes ;; *) echo --from ;; esac ;;
	accept-risk) echo --delete ;;
	health) echo --cluster ;;
	watch | top) echo --interval --count ;;
	map) echo --svg ;;
	check) echo --repair --from --rate ;;
	resync) [ "$2" != start ] || echo --from --yes ;;
	scrub)
		[ "$2" != start ] || echo --wait --older-than --repair --from
		[ "$2" != status ] || echo --json
		;;
	leg) [ "$2" != online ] || echo --overwrite ;;
	policy) echo --mirrors --activation --copy-buffers --fence-after --io-deadline \
		--snapshot-mirrors --apply --json ;;
	accept-pv | force-* | replace) echo --yes ;;
	region) case $2 in create) echo --lockspace ;; status) echo --json ;; esac ;;
	stats) echo --json --openmetrics --output ;;
	esac
	echo --color --help
}

_cmirrorctl() {
	local cur prev words cword split said rates='10M 100M 1G unlimited'
	_init_completion -s || return

	case $prev in
	--color) _cmirror_offer auto always never; return ;;
	--activation) _cmirror_offer local cluster; return ;;
	--copy-buffers | --snapshot-mirrors) _cmirror_offer yes no default; return ;;
	--mirrors) _cmirror_offer {0..7}; return ;;
	--svg | --output | --from) _filedir; return ;;
	--rate) _cmirror_offer "$rates"; return ;;
	--interval | --count | --lockspace | --older-than) return ;;
	esac
	! "$split" || return
	_cmirror_said '--color --svg --output --rate --interval --count --lockspace --older-than' \
		--mirrors --activation --copy-buffers --fence-after --io-deadline --from \
		--snapshot-mirrors
	if [[ $cur == -* ]]; then
		_cmirror_offer "$(_cmirrorctl_options "${said[0]-}" "${said[1]-}")"
		return
	fi
	case ${said[0]-}:${#said[@]} in
	leg:2 | accept-pv:2 | force-*:2 | replace:[23] | domain:3) _filedir; return ;;
	esac
	case ${said[*]-} in
	'') _cmirror_offer status watch top map resync check scrub confirm-off dismiss policy \
		doctor stats log dump health leg force-activate force-metadata region replace \
		cluster accept-pv accept-risk domain what-if rescue ;;
	rescue) _cmirror_offer overlay stop convert ;;
	region) _cmirror_offer create join leave status ;;
	'region create'* | 'region join') _filedir ;;
	region* | domain* | what-if* | rescue*) ;;
	leg) _cmirror_offer offline online ;;
	scrub) _cmirror_offer start cancel status ;;
	resync) _cmirror_offer start pause resume rate ;;
	'resync rate') _cmirror_offer "$rates" ;;
	cluster | log | doctor | confirm-off* | force-* | replace* | policy* | accept-pv*) ;;
	dismiss*) _cmirror_offer "$(_cmirror_dismissable)" ;;
	*) _cmirror_offer "$(_cmirror_mirrors)" ;;
	esac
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
