# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/module.md, "Building and loading", word for word, as if Debian's kernel were running.
# Only the loading itself is left out: test/shell/401 does that.
. /mnt/src/test/packages/lib.sh
headers=$(echo /mnt/headers/usr/src/linux-headers-*-amd64)
release=${headers##*/linux-headers-}

rm -rf /lib/modules/*
mkdir -p "/lib/modules/$release" /tmp/bin /tmp/tree
ln -s "$headers" "/lib/modules/$release/build"
cat > /tmp/bin/uname << END
#!/bin/sh
[ "\$*" = -r ] && echo $release || exec /usr/bin/uname "\$@"
END
# Without the kernel's own modules there is nothing that it would have to load first.
cat > /tmp/bin/modprobe << END
#!/bin/sh
exec /usr/sbin/modprobe --show-depends --set-version $release "\$@"
END
chmod +x /tmp/bin/*
PATH=/tmp/bin:$PATH

/mnt/src/scripts/lib/tree-files -z | tar -C /mnt/src --null -T - -c | tar -C /tmp/tree -x
cd /tmp/tree || exit 1

quietly() { bash -c "$1" > /tmp/said 2>&1 || { tail /tmp/said; return 1; }; }

mapfile -t commands < <(sed -n '/^## Building and loading/,/^#/s/^    //p' doc/module.md)
ok 'the commands are found' test ${#commands[@]} -ge 5
for command in "${commands[@]}"; do
	ok "$command" quietly "$command"
done
like 'dkms has it' "$(dkms status cmirror)" "^cmirror/$(cat VERSION), $release, .*: installed"
is 'and no other lies beside it' "$(cd "/lib/modules/$release" && find . -name '*cmirror*')" \
	./updates/dkms/dm-log-cmirror.ko
tap_done
