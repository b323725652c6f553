# SPDX-License-Identifier: GPL-2.0-only
# configure.ac - finds compiler, libraries and the stock lvm; autoconf alone makes configure of it.
AC_PREREQ([2.71])
AC_INIT([cmirror], m4_esyscmd_s([cat VERSION]))
AC_CONFIG_SRCDIR([base/bits.h])
AC_CONFIG_HEADERS([config.h])
AC_CONFIG_FILES([make.tmpl Makefile
	base/Makefile
	lib/format/Makefile
	lib/core/Makefile
	lib/store/Makefile
	lib/cluster/Makefile
	lib/kernel/Makefile
	lib/daemon/Makefile
	lib/lvm/Makefile
	lib/device/Makefile
	lib/metadata/Makefile
	lib/mirror/Makefile
	lib/edit/Makefile
	lib/activate/Makefile
	lib/locking/Makefile
	lib/report/Makefile
	lib/snapshot/Makefile
	daemons/cmirrord/Makefile
	daemons/clvmd/Makefile
	daemons/csnapd/Makefile
	daemons/cmirror-dbusd/Makefile
	daemons/cmirror-dlmd/Makefile
	tools/Makefile
	test/Makefile
	man/Makefile
	scripts/Makefile
	kmod/Makefile
	kmod/dkms.conf])

dnl -- what is missing is gathered and named in one go at the end -------------------------------

missing_list=
AC_DEFUN([CM_MISSING], [missing_list="$missing_list
  $1: install the Debian package $2"])

dnl CM_PKG(VARIABLE, pkg-config module, Debian package): sets VARIABLE_CFLAGS and VARIABLE_LIBS
AC_DEFUN([CM_PKG], [
	AC_MSG_CHECKING([for $2])
	$1_CFLAGS=
	$1_LIBS=
	if test -n "$PKG_CONFIG" && $PKG_CONFIG --exists $2 2>/dev/null; then
		$1_CFLAGS=`$PKG_CONFIG --cflags $2`
		$1_LIBS=`$PKG_CONFIG --libs $2`
		AC_MSG_RESULT([`$PKG_CONFIG --modversion $2`])
	else
		AC_MSG_RESULT([no])
		CM_MISSING([library $2], [$3])
	fi
	PKG_ALL_CFLAGS="$PKG_ALL_CFLAGS [$]$1_CFLAGS"
	PKG_ALL_LIBS="$PKG_ALL_LIBS [$]$1_LIBS"])

dnl CM_LIB(library, header, function, Debian package): where Debian ships no .pc file
AC_DEFUN([CM_LIB], [
	cm_found=yes
	AC_CHECK_HEADER([$2], [], [cm_found=no])
	AC_CHECK_LIB([$1], [$3], [:], [cm_found=no])
	if test $cm_found = yes; then
		PKG_ALL_LIBS="$PKG_ALL_LIBS -l$1"
	else
		CM_MISSING([library lib$1], [$4])
	fi])

dnl CM_FLAG(option, shell command when it works): does the compiler take it, also when linking?
AC_DEFUN([CM_FLAG], [
	AC_MSG_CHECKING([whether $CC takes $1])
	cm_saved_CFLAGS=$CFLAGS
	CFLAGS="$CFLAGS $1"
	AC_LINK_IFELSE([AC_LANG_PROGRAM([], [])], [cm_flag=yes], [cm_flag=no])
	CFLAGS=$cm_saved_CFLAGS
	AC_MSG_RESULT([$cm_flag])
	if test $cm_flag = yes; then
		$2
	fi])

dnl -- programs --------------------------------------------------------------------------------

AC_PROG_CC
AC_MSG_CHECKING([whether $CC is GCC 16 or later])
AC_COMPILE_IFELSE([AC_LANG_SOURCE([[
	/* Coverage and the fuzzers are built by clang. */
	#if __GNUC__ < 16 && __clang_major__ < 19
	#error
	#endif]])],
	[AC_MSG_RESULT([yes])],
	[AC_MSG_RESULT([no])
	 AC_MSG_ERROR([$CC is too old: install GCC 16, or name it with CC=gcc-16])])
AC_CHECK_TOOL([AR], [ar], [ar])
AC_PATH_PROG([INSTALL], [install], [install])
AC_PATH_TOOL([PKG_CONFIG], [pkg-config])
if test -z "$PKG_CONFIG"; then
	CM_MISSING([program pkg-config], [pkg-config])
fi

dnl -- options ---------------------------------------------------------------------------------

SANITIZE_CFLAGS=
AC_ARG_ENABLE([asan], [AS_HELP_STRING([--enable-asan], [build with the address sanitizer])])
if test "$enable_asan" = yes; then
	CM_FLAG([-fsanitize=address], [SANITIZE_CFLAGS="$SANITIZE_CFLAGS -fsanitize=address"])
	test $cm_flag = yes || AC_MSG_ERROR([--enable-asan: the compiler cannot link with it])
fi
AC_ARG_ENABLE([ubsan],
	[AS_HELP_STRING([--enable-ubsan], [build with the undefined behaviour sanitizer])])
if test "$enable_ubsan" = yes; then
	CM_FLAG([-fsanitize=undefined], [SANITIZE_CFLAGS="$SANITIZE_CFLAGS -fsanitize=undefined \
-fno-sanitize-recover=undefined"])
	test $cm_flag = yes || AC_MSG_ERROR([--enable-ubsan: the compiler cannot link with it])
fi
test -z "$SANITIZE_CFLAGS" || SANITIZE_CFLAGS="$SANITIZE_CFLAGS -fno-omit-frame-pointer"

WERROR_CFLAGS=
AC_ARG_ENABLE([werror], [AS_HELP_STRING([--enable-werror], [make compiler warnings errors])])
if test "$enable_werror" = yes; then
	WERROR_CFLAGS=-Werror
fi

HARDEN_CFLAGS=
HARDEN_LDFLAGS=
CM_FLAG([-fstack-protector-strong], [HARDEN_CFLAGS="$HARDEN_CFLAGS -fstack-protector-strong"])
dnl Without it, GCC's { 0 } clears only the first member of a union, and no padding.
CM_FLAG([-fzero-init-padding-bits=all],
	[HARDEN_CFLAGS="$HARDEN_CFLAGS -fzero-init-padding-bits=all"])
CM_FLAG([-fPIE -pie], [HARDEN_CFLAGS="$HARDEN_CFLAGS -fPIE"; HARDEN_LDFLAGS=-pie])
CM_FLAG([-Wl,-z,relro,-z,now], [HARDEN_LDFLAGS="$HARDEN_LDFLAGS -Wl,-z,relro,-z,now"])

AC_ARG_WITH([lvm],
	[AS_HELP_STRING([--with-lvm=PATH],
		[the stock lvm program, absolute [found in PATH, /usr/sbin, /sbin]])],
	[], [with_lvm=])
if test -z "$with_lvm" || test "$with_lvm" = yes; then
	# An installed cmirror has its own lvm, which leads to plain LVM only by a diversion.
	AC_PATH_PROGS_FEATURE_CHECK([LVM], [lvm],
		[AS_CASE([$ac_path_LVM:$(readlink "$ac_path_LVM")],
			[/sbin/* | /usr/sbin/*], [ac_path_LVM_found=:],
			[*:lvm.cmirror], [], [ac_path_LVM_found=:])
		 $ac_path_LVM_found && ac_cv_path_LVM=$ac_path_LVM], [:], [$PATH:/usr/sbin:/sbin])
	LVM=$ac_cv_path_LVM
	if test -z "$LVM"; then
		CM_MISSING([program lvm (or name it with --with-lvm=PATH)], [lvm2])
	fi
else
	LVM=$with_lvm
	AS_CASE([$LVM], [/*], [], [AC_MSG_ERROR([--with-lvm=$LVM: not an absolute path])])
	AS_IF([test -f "$LVM" && test -x "$LVM"], [],
		[AC_MSG_ERROR([--with-lvm=$LVM: no such program])])
fi
AC_SUBST([LVM])

AC_ARG_WITH([run-dir],
	[AS_HELP_STRING([--with-run-dir=DIR], [sockets and restart files [/run/cmirror]])],
	[], [with_run_dir=/run/cmirror])
CM_RUN_DIR=$with_run_dir
AC_SUBST([CM_RUN_DIR])
AC_ARG_WITH([state-dir],
	[AS_HELP_STRING([--with-state-dir=DIR],
		[witness files, on a local disk [/var/lib/cmirror]])],
	[], [with_state_dir=/var/lib/cmirror])
CM_STATE_DIR=$with_state_dir
AC_SUBST([CM_STATE_DIR])
AC_ARG_WITH([pid-dir],
	[AS_HELP_STRING([--with-pid-dir=DIR],
		[cmirrord.pid (stock lvm looks in /run) and clvmd.pid [/run]])],
	[], [with_pid_dir=/run])
CM_PID_DIR=$with_pid_dir
AC_SUBST([CM_PID_DIR])

dnl The configuration of the machine's LVM and cluster is in /etc whatever our prefix.
test "$sysconfdir" != '${prefix}/etc' || sysconfdir=/etc
AC_ARG_WITH([systemdsystemunitdir],
	[AS_HELP_STRING([--with-systemdsystemunitdir=DIR],
		[systemd units [PREFIX/lib/systemd/system]])],
	[], [with_systemdsystemunitdir='${prefix}/lib/systemd/system'])
systemdunitdir=$with_systemdsystemunitdir
AC_SUBST([systemdunitdir])
dnl The system bus and polkit look for their policies nowhere else, whatever our prefix.
AC_ARG_WITH([busdatadir],
	[AS_HELP_STRING([--with-busdatadir=DIR], [where dbus-1/ and polkit-1/ are [/usr/share]])],
	[], [with_busdatadir=/usr/share])
AC_SUBST([busdatadir], [$with_busdatadir])
dnl Nor does Pacemaker for its agents.
AC_ARG_WITH([ocfdir],
	[AS_HELP_STRING([--with-ocfdir=DIR], [where resource.d/ is [/usr/lib/ocf]])],
	[], [with_ocfdir=/usr/lib/ocf])
AC_SUBST([ocfdir], [$with_ocfdir])

dnl The module can always be made by make -C kmod; here whether plain make does it, and for whom.
AC_ARG_WITH([kernel],
	[AS_HELP_STRING([--with-kernel=DIR],
		[make and install the kernel module, too, for the kernel whose headers are in DIR;
		 auto: for the running one, if its headers are there [no]])],
	[], [with_kernel=no])
cm_release=`uname -r`
KERNEL_DIR=/lib/modules/$cm_release/build
KMOD=kmod
AS_CASE([$with_kernel],
	[no], [KMOD= KERNEL_DIR='/lib/modules/$(shell uname -r)/build'],
	[yes | auto], [],
	[/*], [KERNEL_DIR=$with_kernel],
	[AC_MSG_ERROR([--with-kernel=$with_kernel: not an absolute path, auto or no])])
AS_IF([test -n "$KMOD" && test ! -f "$KERNEL_DIR/include/generated/utsrelease.h"], [
	AS_IF([test "$with_kernel" = auto], [
		AC_MSG_NOTICE([no kernel module: $KERNEL_DIR has no kernel headers])
		KMOD=
	], [
		AC_MSG_ERROR([--with-kernel: $KERNEL_DIR has no kernel headers: install dnl
linux-headers-$cm_release, or name another folder])
	])
])
AC_SUBST([KERNEL_DIR])
AC_SUBST([KMOD])

dnl -- libraries -------------------------------------------------------------------------------

dnl Before the two are emptied: it is for cmirror-dbusd alone.
CM_PKG([DBUS], [dbus-1], [libdbus-1-dev])
AC_SUBST([DBUS_CFLAGS])
AC_SUBST([DBUS_LIBS])
PKG_ALL_CFLAGS=
PKG_ALL_LIBS=
CM_PKG([DEVMAPPER], [devmapper], [libdevmapper-dev])
CM_PKG([CPG], [libcpg], [libcpg-dev])
CM_PKG([QUORUM], [libquorum], [libquorum-dev])
CM_PKG([VOTEQUORUM], [libvotequorum], [libvotequorum-dev])
CM_PKG([CMAP], [libcmap], [libcmap-dev])
CM_PKG([CFG], [libcfg], [libcfg-dev])
dnl cs_strerror(), and the error numbers of all four
CM_PKG([COROSYNC], [libcorosync_common], [libcorosync-common-dev])
dnl libdlm, not libdlm_lt: its calls that wait need the thread that dlm_ls_pthread_init() starts.
CM_PKG([DLM], [libdlm], [libdlm-dev])
CM_PKG([MNL], [libmnl], [libmnl-dev])
CM_PKG([CAPNG], [libcap-ng], [libcap-ng-dev])
CM_PKG([DLMCONTROL], [libdlmcontrol], [libdlmcontrol-dev])
CM_PKG([JANSSON], [jansson], [libjansson-dev])
CM_PKG([EXPAT], [expat], [libexpat1-dev])
CM_PKG([MOUNT], [mount], [libmount-dev])
CM_PKG([ZLIB], [zlib], [zlib1g-dev])
CM_LIB([resolv], [resolv.h], [__b64_ntop], [libc6-dev])
CM_LIB([lvm2cmd], [lvm2cmd.h], [lvm2_init], [liblvm2-dev])
CM_LIB([aio], [libaio.h], [io_setup], [libaio-dev])
for cm_header in linux/dm-log-userspace.h linux/connector.h; do
	AC_CHECK_HEADER([$cm_header], [], [CM_MISSING([header $cm_header], [linux-libc-dev])])
done
AC_SUBST([DEVMAPPER_LIBS])
AC_SUBST([PKG_ALL_CFLAGS])
AC_SUBST([PKG_ALL_LIBS])

if test -n "$missing_list"; then
	AC_MSG_ERROR([these are missing (scripts/bootstrap installs all):$missing_list], [1])
fi

dnl -- results ---------------------------------------------------------------------------------

AC_SUBST([SANITIZE_CFLAGS])
AC_SUBST([WERROR_CFLAGS])
AC_SUBST([HARDEN_CFLAGS])
AC_SUBST([HARDEN_LDFLAGS])
AC_DEFINE_UNQUOTED([CM_VERSION], ["$PACKAGE_VERSION"])
AC_DEFINE_UNQUOTED([CM_RUN_DIR], ["$CM_RUN_DIR"])
AC_DEFINE_UNQUOTED([CM_STATE_DIR], ["$CM_STATE_DIR"])
AC_DEFINE_UNQUOTED([CM_PID_DIR], ["$CM_PID_DIR"])
AC_DEFINE_UNQUOTED([LVM_PATH], ["$LVM"])
cm_dir=$sysconfdir
test "$prefix" != NONE || prefix=/usr/local
test "$exec_prefix" != NONE || exec_prefix='${prefix}'
eval cm_dir=\"$cm_dir\"
eval cm_dir=\"$cm_dir\"
AC_DEFINE_UNQUOTED([CM_SYSCONF_DIR], ["$cm_dir"])
cm_dir=$sbindir
eval cm_dir=\"$cm_dir\"
eval cm_dir=\"$cm_dir\"
AC_DEFINE_UNQUOTED([CM_SBIN_DIR], ["$cm_dir"])

AC_OUTPUT
AC_MSG_NOTICE([prefix $prefix, stock lvm $LVM])
