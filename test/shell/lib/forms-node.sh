#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# forms-node.sh stock|cmirror DIR: in a node, runs the rows of DIR/rows (see forms.sh), and records
# the status, output and resulting state of row N in DIR/N.SIDE.*.
side=$1 dir=$2 number=0
[ "$side" = cmirror ] || PATH=/usr/sbin:/usr/bin
# Every COMMAND runs as "lvm COMMAND". That covers both, because lvm starts cmlvm as the link does.
if [ "$side" = cmirror ]; then
	mkdir -p /tmp/through-lvm
	while read -r name; do
		printf '#!/bin/sh\nexec lvm %s "$@"\n' "$name" > "/tmp/through-lvm/$name"
	done < <(find /usr/local/sbin -lname cmlvm -printf '%f\n')
	chmod +x /tmp/through-lvm/* || exit
	PATH=/tmp/through-lvm:$PATH
fi
export A=/dev/ubda B=/dev/ubdb C=/dev/ubdc D=/dev/ubdd E=/dev/ubde LOCPATH=/host/locale

# Without copies of the log, both sides have the same free extents.
mkdir -p /tmp/plain /etc/lvm/profile
cp /etc/lvm/lvm.conf /tmp/lvm.conf
{ cat /tmp/lvm.conf; echo global/use_aio = 0; } > /tmp/plain/lvm.conf # saves time
base="$(sed 's/monitoring = 1/monitoring = 0 polling_interval = 1/' /tmp/plain/lvm.conf)
allocation/mirror_logs_require_separate_pvs = 1
global/use_lvmpolld = 0"
[ "$side" = cmirror ] ||
	base+=' global { mirror_segtype_default = "mirror" raid10_segtype_default = "mirror" }'

# For rows: conf SETTING... applies to the rest of the row.
# shellcheck disable=SC2120 # the rows pass arguments
conf() { printf '%s\n' "$base" "$@" > /etc/lvm/lvm.conf; }

is_syncing() {
	local word
	for word in $(dmsetup status --target mirror); do
		[[ $word != [0-9]*/* ]] || [ "${word%/*}" = "${word#*/}" ] || return 0
	done
	return 1
}

# clvmd activates an inactive mirror until its first copy has ended.
is_copying() { compgen -G '/run/cmirror/clvmd/*.temporary' > /dev/null; }

state() {
	LVM_SYSTEM_DIR=/tmp/plain lvs -a --noheadings --nolocking --separator '|' --units k vg \
		-o lv_name,segtype,seg_size,stripes,stripe_size,devices,region_size,mirror_log \
		-o +lv_active_locally,lv_permissions,lv_allocation_policy,lv_read_ahead,lv_tags \
		-o +lv_skip_activation,lv_autoactivation,lv_minor,vg_tags,pv_count \
		-o +lv_initial_image_sync
}

pvchange -qq --deltag site:b "$E"
# udev would probe every PV after every commit, which takes most of the time.
mkdir -p /run/udev/rules.d
masks=(/run/udev/rules.d/{60-block,60-persistent-storage-dm,69-lvm}.rules)
touch "${masks[@]}" && udevadm control --reload
conf
while IFS= read -r row; do
	result=$dir/$((++number)).$side
	(eval "$row") < /dev/null > "$result.out" 2> "$result.err"
	echo $? > "$result.status"
	conf
	for _ in {1..300}; do is_syncing || break; sleep 0.1; done
	for _ in {1..300}; do
		if is_copying; then sleep 0.2; continue; fi
		state > "$result.lvs" 2> /dev/null
		is_copying || break
	done
	[ "$side" = stock ] || dmsetup table --target mirror > "$result.tables"
done < "$dir/rows"
cp /tmp/lvm.conf /etc/lvm
rm -f /etc/lvm/lvmlocal.conf
rm "${masks[@]}" && udevadm control --reload
lvremove -qq -f vg
