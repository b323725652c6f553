# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Silent damage on the legs of vg/data, which has 8 MiB of known data. Sourced first.
. "$RIG_SRC/test/shell/lib/scrub.sh"

pv=/dev/mapper

data_write() { # data_write WORD
	on 1 "yes $1 | dd of=/dev/vg/data bs=1M count=8 iflag=fullblock oflag=direct status=none"
	data_sum=$(head -c 8M < <(yes "$1") | md5sum)
}

# Each array holds at most one leg, in its first extents.
data_create() { # data_create ARRAY...
	on 1 lvcreate -qq -y -m$(($# - 1)) -L8M -n data vg "${@/#/$pv/}"
	wait_sync vg/data
	data_write good
}

damage() { # damage ARRAY [SECTOR]
	on 1 "yes rot | dd of=$pv/$1 bs=512 seek=$((2048 + ${2:-9000})) count=1 iflag=fullblock \
		oflag=direct status=none"
}

check_good() { # check_good ARRAY...
	local array sum
	for array; do
		sum=$(on 1 "dd if=$pv/$array bs=1M skip=1 count=8 iflag=direct status=none |
			md5sum")
		[ "$sum" = "$data_sum" ] || check_say "the leg on $array has wrong data" || return 1
	done
}
