# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# An Incus cluster of nodes 1 and 2, which uses no image server.

incusd=/usr/libexec/incus/incusd

# incus NODE ARGUMENTS...
incus() {
	echo "[$SECONDS s] n$1# incus ${*:2}" >&2
	on "$1" incus -q "${@:2}"
}

# The daemon would otherwise download a list of instance types when it starts.
incus_start() {
	local n
	for n in 1 2; do
		bg $n incusd$n "mount -t cgroup2 none /sys/fs/cgroup; . /etc/default/incus
			INCUS_SKIP_INSTANCE_TYPES=true exec $incusd"
	done
	on_all $incusd waitready --timeout $((120 * RIG_SLOW))
	incus 1 config set "core.https_address=${RIG_NET}1:8443"
	incus 1 cluster enable n1
	incus 1 config set cluster.offline_threshold=120 # a node can be slow
	on 2 "incus admin init --preseed <<< 'cluster: {enabled: true,
		server_address: \"${RIG_NET}2:8443\", cluster_token: $(incus 1 cluster add n2)}'"
}

incus_stop() {
	local n
	for n in 2 1; do
		on $n $incusd shutdown --force
		bg_wait incusd$n > /dev/null
	done
}

# The image "tiny" has only BusyBox, whose init waits.
incus_image_import() {
	local image=$RIG_DIR/image name
	mkdir -p "$image"/rootfs/{bin,dev,etc,proc,root,sbin,sys}
	cp /usr/bin/busybox "$image/rootfs/bin/"
	for name in bin/sh sbin/init; do ln -s /bin/busybox "$image/rootfs/$name"; done
	echo '::respawn:/bin/busybox sleep 9999' > "$image/rootfs/etc/inittab"
	printf 'architecture: %s\ncreation_date: 1\n' "$(uname -m)" > "$image/metadata.yaml"
	tar -C "$image" -cf "$image.tar" metadata.yaml rootfs
	incus 1 image import /host/image.tar --alias tiny
}
