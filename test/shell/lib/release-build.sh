# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Builds the last release from the git history, for scripts with a line "# release". Such a script
# also needs --module among its rig options, and gets a rig of its own.
# lib/release.sh uses the result.
# shellcheck disable=SC2154 # test/shell/run sets $top, $work and $no_module

release_commit=47986ff

wants_release() { grep -qx '# release' "$@"; }
has_release() { git -C "$top" cat-file -e "$release_commit^{commit}" 2> /dev/null; }

# dlm 4.3 (Debian 13) added an argument, without which the release does not compile.
release_adapt() { # release_adapt SOURCE_DIR
	grep -q 'dlmc_dump_config(.*,' /usr/include/libdlmcontrol.h || return 0
	sed -i 's/dlmc_dump_config(buf)/dlmc_dump_config(buf, \&(int){ 0 })/' \
		"$1/lib/cluster/clu_dlmcontrol.c"
}

release_build() { # release_build DIR
	if [ ! -e "$1/configured" ]; then
		rm -rf "$1" && mkdir -p "$1"/{source,build} &&
			git -C "$top" archive $release_commit | tar -x -C "$1/source" &&
			release_adapt "$1/source" && env -C "$1/build" ../source/configure &&
			touch "$1/configured" || return
	fi
	make -C "$1/build" -j"$(nproc)"
}

# version_install BUILD_DIR DEST: the programs, and the module for the kernel of find_kernel.
version_install() {
	make -C "$1" DESTDIR="$2" install &&
		make -C "$1/kmod" KDIR="$kdir" "${kernel_make[@]}" W=1 KCFLAGS=-Werror \
			DESTDIR="$2" modulesdir="$node_modules" install
}

# install_release KERNEL: adds both versions to the tree that install_module has prepared.
install_release() {
	local dir=$CM_TOP_BUILDDIR/build/release-$release_commit
	local versions=$work/dest-$1/usr/local/lib/cmirror-versions
	[ ! -d "$versions" ] && [ -z "${no_module[$1]-}" ] && has_release || return 0
	mkdir -p "${dir%/*}"
	(
		flock 9 && find_kernel "$1" && release_build "$dir" &&
			version_install "$dir/build" "$versions/release" &&
			version_install "$CM_TOP_BUILDDIR" "$versions/current"
	) 9> "$dir.lock" > "$work/release.log" 2>&1 && return
	tail -n 40 "$work/release.log" | note
	die "the release $release_commit does not build"
}
