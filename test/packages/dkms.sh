# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dkms builds the module for Debian's kernel when it is installed, and takes it away again.
. /mnt/src/test/packages/lib.sh
headers=$(echo /mnt/headers/usr/src/linux-headers-*-amd64)
release=${headers##*/linux-headers-}
version=$(cat /mnt/src/VERSION)

# As if these headers, and no others, were installed.
rm -rf /lib/modules/*
mkdir -p "/lib/modules/$release"
ln -s "$headers" "/lib/modules/$release/build"
echo 'autoinstall_all_kernels="y"' > /etc/dkms/framework.conf

ok 'installed' dpkg -i "$(deb cmirror-dkms)"
like 'dkms has built it' "$(dkms status cmirror)" "^cmirror/$version, $release, .*: installed"
is 'modprobe finds it' "$(modinfo -k "$release" -F version dm-log-cmirror)" "$version"
like 'it is of that kernel' "$(modinfo -k "$release" -F vermagic dm-log-cmirror)" "^$release "
like 'and is loaded for cmirrord' "$(modinfo -k "$release" -F alias dm-log-cmirror)" 'net-pf-16-'
ok 'purged' dpkg -P cmirror-dkms
is 'nothing is left' "$(find /lib/modules/ /var/lib/dkms /usr/src -name '*cmirror*')" ''
tap_done
