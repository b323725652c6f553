#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# kmod/compat selects a matching pair of open and close functions for every kernel from 6.1 on.
# Debian has no headers for 6.5 to 6.8, so this test declares the functions of each release itself.
# test/all/kmod.sh builds against real headers.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
compat=$CM_TOP_SRCDIR/kmod/compat
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" && mkdir linux && touch linux/{err,file,module}.h || exit 1

cat > linux/blkdev.h << 'END'
#define NULL ((void *)0)
#define IS_ERR(pointer) ((long)(pointer) < 0)
#define PTR_ERR(pointer) ((long)(pointer))
typedef unsigned int dev_t, fmode_t;
enum { ENODEV, FMODE_READ, FMODE_WRITE };
struct block_device;
struct blk_holder_ops;
#if MINOR <= 4
enum { FMODE_EXCL };
struct block_device *blkdev_get_by_dev(dev_t, fmode_t, void *);
void blkdev_put(struct block_device *, fmode_t);
#else
enum { BLK_OPEN_READ, BLK_OPEN_WRITE };
#define OPEN_ARGS dev_t, unsigned int, void *, const struct blk_holder_ops *
#endif
#if MINOR >= 5 && MINOR <= 7
struct block_device *blkdev_get_by_dev(OPEN_ARGS);
void blkdev_put(struct block_device *, void *);
#endif
#if MINOR == 7 || MINOR == 8
struct bdev_handle { struct block_device *bdev; } *bdev_open_by_dev(OPEN_ARGS);
void bdev_release(struct bdev_handle *);
#endif
#if MINOR >= 9
struct file *bdev_file_open_by_dev(OPEN_ARGS);
struct block_device *file_bdev(struct file *);
void bdev_fput(struct file *);
#endif
END

# imports MINOR: the kernel functions that bdev.h calls on Linux 6.MINOR.
imports() {
	local compile=("${CC:-cc}" -nostdinc -I. -DMINOR="$1" -fno-stack-protector)
	sh "$compat/probe.sh" have.h "${compile[@]}" &&
		echo 'void *used[] = { cmk_bdev_open, cmk_bdev_close };' |
		"${compile[@]}" -Wall -Werror -include have.h -include "$compat/bdev.h" \
			-x c -c -o bdev.o - &&
		LC_ALL=C nm -u -j bdev.o | xargs
}

is 'Linux 6.1 to 6.4' "$(imports 4)" 'blkdev_get_by_dev blkdev_put'
is 'Linux 6.5 and 6.6' "$(imports 5)" 'blkdev_get_by_dev blkdev_put'
is 'Linux 6.7' "$(imports 7)" 'bdev_open_by_dev bdev_release'
is 'Linux 6.8' "$(imports 8)" 'bdev_open_by_dev bdev_release'
is 'Linux 6.9 and later' "$(imports 9)" 'bdev_file_open_by_dev bdev_fput'
tap_done
