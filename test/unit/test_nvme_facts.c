/* SPDX-License-Identifier: GPL-2.0-only */
/* The controllers of NVMe namespaces, and command timeouts, in a tree like sysfs. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/device/queueing.h"
#include "lib/report/collect/collect.h"
#include "test/lib/tap.h"

#define NVME1 "nvme1 queues gives up;"
#define NVME2 "nvme2;"

/* An entry with neither a text nor a link is a directory. */
static const struct entry {
	const char *path, *text, *link;
} tree[] = {
	{ .path = "nvme0" },
	{ .path = "nvme1" },
	{ "nvme1/fast_io_fail_tmo", .text = "off\n" },
	{ "nvme1/ctrl_loss_tmo", .text = "600\n" },
	{ .path = "nvme2" },
	{ "nvme2/fast_io_fail_tmo", .text = "5\n" },
	{ "nvme2/ctrl_loss_tmo", .text = "off\n" },
	{ .path = "subsystem" },
	{ "subsystem/nvme1", .link = "../nvme1" },
	{ "subsystem/nvme2", .link = "../nvme2" },
	{ .path = "subsystem/nvme1n1" },
	{ "subsystem/nvme1n1/device", .link = ".." },
	{ .path = "nvme0/nvme0n1" },
	{ "nvme0/nvme0n1/device", .link = ".." },
	{ .path = "nvme1/nvme1n2" },
	{ "nvme1/nvme1n2/device", .link = ".." },
	{ .path = "nvme1/nvme1n3" },
	{ "nvme1/nvme1n3/device", .link = ".." },
	{ .path = "nvme1/nvme1n3/holders" },
	{ .path = "nvme1/nvme1n3/holders/dm-0" },
	{ .path = "nvme1/nvme1n3/holders/dm-0/dm" },
	{ "nvme1/nvme1n3/holders/dm-0/dm/uuid", .text = "mpath-eui.1\n" },
	{ "nvme2/device", .link = ".." },
	{ .path = "nvme2/nvme1c2n1" },
	{ .path = "nvme2/nvme1c2n1/queue" },
	{ "nvme2/nvme1c2n1/queue/io_timeout", .text = "45000\n" },
	{ .path = "subsystem/nvme1n1/nvme1n1p1" },
	{ .path = "sda" },
	{ .path = "sda/sda1" },
	{ .path = "sda/queue" },
	{ "sda/queue/io_timeout", .text = "30500\n" },
	{ .path = "dm-1" },
	{ .path = "dm-1/slaves" },
	{ "dm-1/slaves/nvme0n1", .link = "../../nvme0/nvme0n1" },
	{ "dm-1/slaves/sda1", .link = "../../sda/sda1" },
};

static bool entry_create(const struct entry *entry)
{
	FILE *file;

	if (entry->link)
		return !symlink(entry->link, entry->path);
	if (!entry->text)
		return !mkdir(entry->path, 0700);
	file = fopen(entry->path, "w");
	return file && fputs(entry->text, file) >= 0 && !fclose(file);
}

static void finds(const char *name, const char *dir, const char *controllers)
{
	char printed[256] = "";
	NODE_FACTS_AUTO *facts = node_facts_new();

	nvme_controllers_add(dir, &facts->queueing);
	nvme_controllers_add(dir, &facts->queueing);	/* as for a second namespace */
	EACH_OF(controller, &facts->queueing, controller)
		(void)snprintf(printed + strlen(printed), sizeof(printed) - strlen(printed),
			       "%.32s%s%s;", controller->name, controller->queues ? " queues" : "",
			       controller->gives_up ? " gives up" : "");
	IS_STR(printed, controllers, "%s", name);
}

int main(void)
{
	char dir[] = "/tmp/cmirror-nvme.XXXXXX";

	CM_ASSERT(mkdtemp(dir) && !chdir(dir));
	for (size_t i = 0; i < CM_ARRAY_COUNT(tree); i++)
		CM_ASSERT(entry_create(&tree[i]));
	finds("native multipath", "subsystem/nvme1n1", NVME1 NVME2);
	finds("PCIe", "nvme0/nvme0n1", "");
	finds("a single path", "nvme1/nvme1n2", NVME1);
	finds("a path of dm-multipath", "nvme1/nvme1n3", "");
	IS_U64(command_timeout_s("sda"), 31, "the command timeout of a disk");
	IS_U64(command_timeout_s("dm-1"), 31, "of the slowest partition below a map");
	IS_U64(command_timeout_s("subsystem/nvme1n1"), 45, "of native multipath");
	IS_U64(command_timeout_s("subsystem/nvme1n1/nvme1n1p1"), 45, "of its partition");
	IS_U64(command_timeout_s("nvme0/nvme0n1"), 0, "of a driver without one");
	for (size_t i = CM_ARRAY_COUNT(tree); i--;)
		CM_ASSERT(!remove(tree[i].path));
	CM_ASSERT(!rmdir(dir));
	return tap_done();
}
