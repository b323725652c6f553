# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The differential test: the rows of a table in test/shell/forms run in order, first through plain
# LVM and then through cmirror, each time from an empty VG. After each row, both must have the same
# exit status, state (layout, activation, properties and tags) and machine-readable output.
#
# A row is shell text; $A to $E are the PVs. An intended difference follows it as a comment:
#
#   lvconvert -R1m vg/m ## Region size: status=0 state
#
# The name must be an entry under DIFFERENCES FROM PLAIN LVM in cmlvm(8). Only listed aspects may
# differ, and status=N is cmirror's. The aspects "size" and "nosync" are single fields of the state.
# CM_FORMS="TABLE..." in the environment selects the tables.

forms_count=0 forms_intended=0 forms_failed=0

# Plain LVM cannot see the devices of our sub-LVs, so only their layout counts.
forms_state() { # forms_state RESULT ROW
	local script='s/^( *\[([^|]*\|){6}).*/\1/; s/\([0-9]+\)//g'
	[[ $2 != *' ## '*:*' nosync'* ]] || script+='; s/[^|]*$//'
	[[ $2 != *' ## '*:*' size'* ]] || script+='; s/[^|]*\|/|/3'
	sed -E "$script" "$1.lvs"
}
forms_status() { cat "$1.status"; }

# Prose is not compared, only whether -qq and log/silent suppress it.
forms_output() { # forms_output RESULT ROW
	if [[ $(head -n 1 "$1.out") = '  {' ]]; then
		# LVM 2.03.16 leaves a comma after the last row.
		sed -zE "$([[ $1 != *.stock ]] || printf %s 's/,(\s*])/\1/')" "$1.out" |
			jq -c '[keys, (.log // [] | (map(map_values(type)) | unique),
			any(.log_type == "error"))]' 2> /dev/null || echo 'text in braces'
	elif [[ $2 =~ -qq|silent ]]; then
		[ ! -s "$1.out" ] || echo 'not silent'
	else
		sed -n '/now active$/p; /^ *Command Log$/p; /" created\.$/p' "$1.out"
	fi
}

forms_is_documented() {
	sed -n '/^\.SH DIFFERENCES FROM PLAIN LVM/,/^\.SH/p' "$RIG_SRC/man/cmlvm.8" | has -xF "$1"
}

# Prints what is wrong with a row.
forms_judge() { # forms_judge RESULT ROW
	local note='' aspect
	[[ $2 != *' ## '* ]] || note=${2##* ## }
	[ -z "$note" ] || forms_is_documented "${note%:*}" || echo "not in cmlvm(8): ${note%:*}"
	[ -s "$1.stock.status" ] && [ "$(forms_status "$1.stock")" -le 5 ] || echo 'it did not run'
	for aspect in status state output; do
		[[ ${note#*:} != *" $aspect"* ]] || continue
		diff <("forms_$aspect" "$1.stock" "$2") <("forms_$aspect" "$1.cmirror" "$2") |
			sed -n "s/^</$aspect of stock:  /p; s/^>/$aspect of cmirror:/p" || :
	done
	[[ ! $note =~ status=([0-9]) ]] ||
		[ "$(forms_status "$1.cmirror")" = "${BASH_REMATCH[1]}" ] ||
		echo "status of cmirror: $(forms_status "$1.cmirror")"
	# LVs whose names begin with x may be active exclusively.
	sed -nE '/^vg-x/d; s/:.* mirror (disk|core) .*/ is not clustered/p' "$1.cmirror.tables"
}

forms_table() {
	local dir=$RIG_DIR/forms-$1 number=0 side row wrong
	mkdir -p "$dir"
	grep -v '^#\|^$' "$RIG_SRC/test/shell/forms/$1" > "$dir/rows"
	for side in stock cmirror; do
		bg 1 "$1-$side" bash /src/test/shell/lib/forms-node.sh "$side" "/host/forms-$1"
		bg_wait "$1-$side" 600
	done
	while IFS= read -r row; do
		number=$((number + 1)) forms_count=$((forms_count + 1))
		[[ $row != *' ## '* ]] || forms_intended=$((forms_intended + 1))
		wrong=$(forms_judge "$dir/$number" "$row")
		[ -n "$wrong" ] || continue
		forms_failed=$((forms_failed + 1))
		printf 'DIFFERENT: %s %s: %s\n%s\n' "$1" "$number" "$row" "$wrong"
		(cd "$dir" && grep -m 4 . "$number".*.err) || :
	done < "$dir/rows"
	cat "$dir"/*.stock.lvs | has '|mirror|.*|active locally|' || die "$1: lvs reports no state"
	echo "$1: $number forms, $(cat "$dir"/*.stock.status | grep -cx 0) succeed in plain LVM"
}

forms_run() { # forms_run TABLE...
	local table
	mkdir -p "$RIG_DIR/locale"
	localedef -i de_DE -f ISO-8859-1 "$RIG_DIR/locale/de_DE"
	for table in ${CM_FORMS:-$*}; do forms_table "$table"; done
	echo "$forms_count forms: $forms_intended intended differences, $forms_failed others"
	[ "$forms_failed" = 0 ]
}
