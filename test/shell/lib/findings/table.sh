# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# finding_rows TOP: a line "id kind severity class" for each row of the table, in lower case.
finding_rows() {
	sed -nE 's/^\tROW\((\w+), "([^"]+)", (\w+), (\w+),.*/\L\1 \2 \3 \4/p' \
		"$1/lib/report/finding_table.c"
}
