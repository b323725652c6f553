# shellcheck shell=sh
# SPDX-License-Identifier: GPL-2.0-only
# For the preinst of cmirror and of cmirror-dkms, so that neither is upgraded without the other.

oldest_release=0.4.0	# as in base/release.h

is_too_old() { dpkg --compare-versions "$1" lt-nl $oldest_release; }

# The restarted daemons could not take over these devices. In a chroot they are the host's.
refuse_after_old_release() {
	[ -z "$DPKG_ROOT" ] && ! ischroot || return 0
	active=$(dmsetup table 2> /dev/null | sed -nE \
		's/^([^ ]+): [0-9]+ [0-9]+ (mirror (userspace|cmirror-\w+)|csnap-origin) .*/\1/p' |
		sort -u | paste -sd ' ')
	[ -n "$active" ] || return 0
	programs=$(cmirrord --version 2> /dev/null | cut -d ' ' -f 2)
	module=$(cat /sys/module/dm_log_cmirror/version 2> /dev/null) || :
	if is_too_old "$programs"; then
		cause="this node has cmirror $programs"
	elif is_too_old "$module"; then
		cause="this node still runs the kernel module of $module"
	elif timeout 10 cmirrorctl dump 2> /dev/null | grep -qx 'protocol=[1-5]'; then
		cause="a node of this cluster runs a release before $oldest_release"
	else
		return 0
	fi
	cat >&2 << END
cmirror: not upgraded: $cause, and shared LVs are active ($active).
Do one of these, and repeat the upgrade:
  - Upgrade all nodes to $oldest_release first, and reboot each to load that release's module.
  - Deactivate the shared VGs on all nodes (vgchange -an). Then upgrade and reboot all nodes.
END
	exit 1
}
