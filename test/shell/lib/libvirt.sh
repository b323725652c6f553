# shellcheck shell=bash disable=SC2016 # expanded in the node
# SPDX-License-Identifier: GPL-2.0-only
# libvirtd on all nodes, with only the storage driver: the others need users and programs that a
# node lacks.

libvirtd_start() {
	on_all 'mkdir -p /tmp/libvirt /{etc,var/log}/libvirt && cd /tmp/libvirt &&
		ln -sf /usr/lib/*/libvirt/connection-driver/libvirt_driver_storage.so . &&
		echo auth_unix_rw = \"none\" > conf &&
		echo uri_default = \"storage:///system\" > /etc/libvirt/libvirt.conf &&
		LIBVIRT_DRIVER_DIR=/tmp/libvirt libvirtd -d -f /tmp/libvirt/conf'
}
libvirtd_stop() { on_all 'kill "$(< /run/libvirtd.pid)"'; }
