#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All programs cross-compiled for arm64 with -Werror, and the unit and ABI tests under qemu-user.
# shellcheck disable=SC2317 # the functions are called by all_run and all_one
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
work=$(realpath "${CM_TOP_BUILDDIR:-.}")/arm64
root=$work/sysroot/root
triplet=aarch64-linux-gnu
# Debian's cross GCC predates C23, so only its run-time library is used.
cc=(clang-19 --target="$triplet" --sysroot="$root"
	--gcc-install-dir="$(dirname "$("$triplet-gcc" -print-libgcc-file-name)")")
mapfile -t tests < <(cd "$top/test" && printf '%s\n' {unit,abi}/test_*.c | sed 's/\.c$//')

cross_build() {
	export PKG_CONFIG_SYSROOT_DIR=$root
	export PKG_CONFIG_LIBDIR=$root/usr/lib/$triplet/pkgconfig:$root/usr/share/pkgconfig
	"$top/scripts/sysroot" arm64 "$work/sysroot" && mkdir -p "$work/build" &&
		cd "$work/build" || return
	[ config.status -nt "$top/configure" ] ||
		"$top/configure" --quiet --host="$triplet" --enable-werror CC="${cc[*]}" || return
	"${cc[@]}" -std=gnu23 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -shared -fPIC \
		-o "$work/shim.so" "$top/test/cross/qemu_user_shim.c" &&
		make -s -j"$(nproc)" && make -s -j"$(nproc)" -C test "${tests[@]}"
}

# emulate NAME: through run-tests, which checks the plan and the skips. The network namespace
# confines the netlink sockets of the shim.
emulate() {
	local command=(unshare --net sh -c 'ip link set lo up && exec "$@"' -
		       qemu-aarch64 -L "$root" -E "LD_PRELOAD=$work/shim.so" "$1")
	cd "$work/build/test" || return
	printf '#!/bin/bash\nexec %s\n' "${command[*]@Q}" > "$1.sh" && chmod +x "$1.sh" &&
		CM_TOP_SRCDIR=$top exec "$top/scripts/run-tests" -f "$PWD/$1.sh"
}

# Not all_one: a resumed run needs the programs, too.
if all_run cross_build; then
	all_result ok 'the build for arm64'
else
	tail -n 60 "$all_out" | sed 's/^/# /'
	all_result 'not ok' 'the build for arm64'
	all_finish
fi
for name in "${tests[@]}"; do
	all_one "$name on arm64" emulate "$name"
done
all_finish
