# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Many mirrors in one commit, because an lvcreate for each takes too long.

# mirrors_text COUNT LOG: the section of the LVs. Odd extents hold the legs, even ones the logs.
# With $snapshots_each, so many after each mirror are the stores of its snapshots.
mirrors_text() {
	awk -v count="$1" -v log_type="$2" -v each="${snapshots_each:-0}" \
		-v salt="$(printf %06x $((SRANDOM >> 8)))" '
	function lv(name, segment) {
		printf "%s { id=\"%s-AAAA-AAAA-AAAA-AAAA-AAAA-%06d\" flags=[] %s creation_time=1 " \
			"creation_host=\"n1\" segment_count=1 segment1 { start_extent=0 " \
			"extent_count=1 %s } }\n", name, salt, ++id, "status=[\"READ\",\"WRITE\"" \
			(name ~ /^snapshot/ ? ",\"VISIBLE\"]" : name ~ /_/ || store ? "]" : \
			",\"VISIBLE\"] lock_args=\"dlm\""), segment
	}
	function linear(name, pv, extent) {
		lv(name, "type=\"striped\" stripe_count=1 stripes=[\"pv" pv "\"," extent "]")
	}
	function mirror(name, extent, more) {
		lv(name (store && more ? "_mimage" : ""),
			"type=\"mirror\" mirror_count=2 region_size=1024 " more \
			" mirrors=[\"" name "_mimage_0\",0,\"" name "_mimage_1\",0]")
		linear(name "_mimage_0", 0, extent)
		linear(name "_mimage_1", 1, extent)
	}
	BEGIN {
		print "logical_volumes {"
		for (i = 1; i <= count; i++) {
			if ((store = (i - 1) % (each + 1))) {
				lv("m" i, "type=\"striped\" stripe_count=1 " \
					"stripes=[\"m" i "_mimage\",0]")
				lv("snapshot" i, "type=\"snapshot\" chunk_size=8 " \
					"origin=\"m" i - store "\" cow_store=\"m" i "\"")
			}
			mirror("m" i, 2 * i - 1, "mirror_log=\"m" i "_mlog\"")
			if (log_type == "disk")
				linear("m" i "_mlog", 1, 2 * i - 2)
			else
				mirror("m" i "_mlog", 2 * i - 2)
		}
		print "}"
	}'
}

# mirrors_generate COUNT [mirrored|disk] [VG]: replaces all LVs, which must be inactive, by the
# inactive mirrors m1 to mCOUNT of 512 KiB, with their legs on the first two PVs. Those need 1 MiB
# for each mirror, and for more than 200 of them vgcreate --metadatasize 8m.
# They need their first copy, unless $mirrors_in_sync is set.
mirrors_generate() {
	local vg=${3:-vg} source=/dev/zero
	if [ -n "${mirrors_in_sync-}" ]; then
		source=/host/mirrors.logs
		# A dm-log header and the clean bit of one region.
		perl -e 'print pack q(V2 Q< @1024 C @1048576), 0x4d695272, 2, 1, 1 for 1 .. shift' \
			"$1" > "$RIG_DIR/mirrors.logs"
	fi
	on 1 "lvm.plain vgcfgbackup -qq -f /host/mirrors.old $vg"
	{
		awk '/^\tlogical_volumes|^}/ { exit }
			$1 == "extent_size" { factor = $3 / 1024; $3 = 1024 }
			$1 == "pe_count" { $3 *= factor }
			{ print }' "$RIG_DIR/mirrors.old"
		mirrors_text "$1" "${2:-mirrored}"
		echo '}'
	} > "$RIG_DIR/mirrors.new"
	# A blank log is that of a new mirror.
	on 1 "$(awk -v count="$1" -v source=$source '$1 == "device" { device = $3 }
		$1 == "pe_start" && ++pvs <= 2 {
			print "dd if=" source, "bs=1M oflag=direct,seek_bytes status=none",
				"of=" device, "seek=" $3 * 512, "count=" count, "&&"
		}' "$RIG_DIR/mirrors.old")
		lvm.plain vgcfgrestore -qq -y -f /host/mirrors.new $vg"
}

legs_counted() { # legs_counted STATE NUMBER
	sleep 5
	[ "$(on 1 cmirrorctl status --json |
		jq "[.mirrors[].legs[] | select(.state == \"$1\")] | length")" = "$2" ]
}

# udev takes three quarters of an activation's time. Without it, LVs appear only in /dev/mapper.
udev_stop() { on 1 'udevadm control --exit && rm -f /run/udev/control'; }
udev_start() { on 1 '/lib/systemd/systemd-udevd --daemon &> /dev/null && udevadm control --ping'; }
