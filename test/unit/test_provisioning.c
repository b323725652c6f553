/* SPDX-License-Identifier: GPL-2.0-only */
/* Which devices keep unwritten space zero, in a made-up sysfs. */
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/device/provisioning.h"
#include "test/lib/tap.h"

static void must(int r)
{
	if (r)
		abort();
}

static void file_make(const char *path, uint8_t flags)
{
	uint8_t page[8] = { 0, 0xb2, 0, 4, 0, flags, 2 };
	FILE *file = fopen(path, "we");

	must(!file || fwrite(page, sizeof(page), 1, file) != 1 || fclose(file));
}

static void uuid_set(const char *uuid)
{
	FILE *file = fopen("dm-0/dm/uuid", "we");

	must(!file || fprintf(file, "%s\n", uuid) < 0 || fclose(file));
}

static int entry_remove(const char *path, const struct stat *st, int type, struct FTW *at)
{
	(void)st, (void)type, (void)at;
	return remove(path);
}

int main(void)
{
	static const char *const dirs[] = {
		"sda", "sda/device", "sda/sda1", "sdb", "sdb/device", "sdc", "vda", "rbd0",
		"nvme999n999", "dm-0", "dm-0/dm", "dm-0/slaves", "drbd0", "drbd0/slaves", NULL
	};
	char top[] = "/tmp/provisioning.XXXXXX";

	must(!mkdtemp(top) || chdir(top));
	for (const char *const *dir = dirs; *dir; dir++)
		must(mkdir(*dir, 0700));
	file_make("sda/device/vpd_pgb2", 0xe4);
	file_make("sda/sda1/partition", 0);
	file_make("sdb/device/vpd_pgb2", 0xe0);
	uuid_set("");

	OK(provisioning_reads_zeros("sda"), "a thin LUN with LBPRZ");
	OK(provisioning_reads_zeros("sda/sda1"), "its partition");
	OK(provisioning_reads_zeros("rbd0"), "a Ceph image");
	OK(!provisioning_reads_zeros("sdb"), "not a thin LUN without LBPRZ");
	OK(!provisioning_reads_zeros("sdc"), "not a LUN without the page, which may be thin too");
	OK(!provisioning_reads_zeros("vda"), "not a virtio disk");
	OK(!provisioning_reads_zeros("nvme999n999"), "not a namespace that cannot be asked");
	OK(!provisioning_reads_zeros("sdz"), "not a device that is gone");
	OK(!provisioning_reads_zeros("dm-0"), "not a map without paths");
	must(symlink("../../sda/sda1", "dm-0/slaves/sda1"));
	must(symlink("../../sda", "drbd0/slaves/a"));
	OK(provisioning_reads_zeros("dm-0"), "a map of LUNs that promise it");
	OK(!provisioning_reads_zeros("drbd0"), "not DRBD, whose other disk is unknown");
	uuid_set("LVM-abc-tpool");
	OK(!provisioning_reads_zeros("dm-0"), "not a thin pool on them");
	uuid_set("mpath-1");
	must(symlink("../../sdb", "dm-0/slaves/sdb"));
	OK(!provisioning_reads_zeros("dm-0"), "not a map with one LUN that does not");
	must(nftw(top, entry_remove, 8, FTW_DEPTH | FTW_PHYS));
	return tap_done();
}
