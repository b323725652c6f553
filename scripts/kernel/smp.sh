# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# The kernels "kasan" and "kcsan", for qemu. Sourced by kernel-tree. Each folder serves as KDIR, and
# its image/ has the layout of `kernel-tree image`.
smp_package='linux-source-6.12'

smp_source_make() {
	local dir=$cache/smp-source
	fresh "$dir" "$1" && return
	say "fetching $smp_package"
	begin "$dir"
	fetch "$dir" "$smp_package"
	run "$dir.log" tar -x -m -f "$dir.new/usr/src/$smp_package.tar.xz" -C "$dir.new" \
		--strip-components=1 --exclude='*/drivers/gpu/drm/*.[ch]'
	rm -r "$dir.new"/usr/{src,share}
	done_with "$dir" "$1"
}

smp_build() { # smp_build FOLDER CONFIG LOG
	local release make=(nice -n 10 make -s -j"$(nproc)" -C "$cache/smp-source" O="$1")
	run "$3" "${make[@]}" KCONFIG_ALLCONFIG="$2" allnoconfig
	configured "$1/.config" "$2"
	# The kernel's own races are not ours to explain, and watching them is slow. So is KASAN in
	# the unwinder, lockdep, the scheduler and the page tables.
	run "$3" "${make[@]}" CFLAGS_KCSAN= \
		KASAN_SANITIZE_{unwind_frame,stacktrace,extable,lockdep,tree,update}.o=n \
		KASAN_SANITIZE_{fair,build_policy,build_utility,tick-sched,timekeeping}.o=n \
		KASAN_SANITIZE_{context_tracking,trace_preemptirq,memory,rmap,maple_tree}.o=n \
		bzImage modules
	read -r release < "$1/include/config/kernel.release" || die "no release in $1"
	run "$3" "${make[@]}" INSTALL_MOD_PATH="$1/image/usr" modules_install
	rm -f "$1/image/usr/lib/modules/$release/build"
	run "$3" install -D -m 644 "$1/arch/x86/boot/bzImage" "$1/image/boot/vmlinuz-$release"
}

make_smp() { # make_smp kasan|kcsan
	local dir=$cache/$1 version key p
	local uml_only='HOSTFS|MCONSOLE|NULL_CHAN|STDERR_CONSOLE|UML_.*|BLK_DEV_UBD'
	version=$(apt-cache show --no-all-versions "$smp_package" 2> /dev/null | grep ^Version:) ||
		lacking "apt knows no package $smp_package: apt-get update"
	for p in flex bison bc; do need $p $p; done
	need depmod kmod
	need_file /usr/include/gelf.h libelf-dev
	grep -hvE "^CONFIG_($uml_only)=" "$top"/scripts/kernel/{node,smp,"$1"}.config \
		> "$dir.config"
	key=$(echo "$version"; declare -f smp_build | cat - "$dir.config" | cksum)
	if ! fresh "$dir" "$key"; then
		lock smp-source
		smp_source_make "$version"
		say "building the $1 kernel, which takes some minutes; output: $dir.log"
		begin "$dir"
		rm -f "$dir.log"
		smp_build "$dir.new" "$dir.config" "$dir.log"
		done_with "$dir" "$key"
	fi
	echo "$dir"
}
