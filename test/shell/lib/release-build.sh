# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Builds a release from the git history. All builds of the tree share it, in $CM_RELEASE_CACHE.
#
# A script with a line "# release" gets the previous release, for lib/release.sh. It needs the
# module on some node, and gets a rig of its own.
# shellcheck disable=SC2034,SC2154 # the caller sets $top, $work and $no_module

first_release=47986ff
previous_release=21715ae8

wants_release() { grep -qx '# release' "$@"; }
release_dir() { echo "${CM_RELEASE_CACHE:-$top/build/releases}/$1"; }
has_release() { git -C "$top" cat-file -e "$1^{commit}" 2> /dev/null; }

# dlm 4.3 (Debian 13) added an argument, without which the first release does not compile.
release_adapt() { # release_adapt SOURCE_DIR COMMIT
	[ "$2" = $first_release ] || return 0
	grep -q 'dlmc_dump_config(.*,' /usr/include/libdlmcontrol.h || return 0
	sed -i 's/dlmc_dump_config(buf)/dlmc_dump_config(buf, \&(int){ 0 })/' \
		"$1/lib/cluster/clu_dlmcontrol.c"
}

release_build() { # release_build DIR COMMIT
	local lvm	# the first one in the PATH is ours
	lvm=$(sed -n 's/^LVM = //p' "$CM_TOP_BUILDDIR/make.tmpl")
	if [ ! -e "$1/configured" ]; then
		rm -rf "$1" && mkdir -p "$1"/{source,build} &&
			git -C "$top" archive "$2" | tar -x -C "$1/source" &&
			release_adapt "$1/source" "$2" &&
			env -C "$1/build" ../source/configure --with-lvm="$lvm" CFLAGS=-O1 &&
			touch "$1/configured" || return
	fi
	make -C "$1/build" -j"$(nproc)"
}

# version_install BUILD_DIR DEST [VARIABLE...]: the programs, and the module of find_kernel.
version_install() {
	make -C "$1" DESTDIR="$2" install &&
		make -j"$(nproc)" -C "$1/kmod" KDIR="$kdir" "${kernel_make[@]}" W=1 \
			KCFLAGS=-Werror DESTDIR="$2" modulesdir="$node_modules" "${@:3}" install
}

# install_release KERNEL COMMIT: adds both versions to the tree that install_module has prepared.
install_release() {
	local dir versions=$work/dest-$1/usr/local/lib/cmirror-versions
	dir=$(release_dir "$2")
	[ ! -d "$versions/$2" ] && [ -z "${no_module[$1]-}" ] && has_release "$2" || return 0
	mkdir -p "${dir%/*}"
	(
		flock 9 && find_kernel "$1" && release_build "$dir" "$2" &&
			version_install "$dir/build" "$versions/$2" &&
			version_install "$CM_TOP_BUILDDIR" "$versions/current" "${profile[@]}"
	) 9> "$dir.lock" > "$work/release.log" 2>&1 && return
	tail -n 40 "$work/release.log" | note
	die "the release $2 does not build"
}
