/* SPDX-License-Identifier: GPL-2.0-only */
/* facts_luns.c - this node's block devices, and what they hold. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/dev_number.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/array_id.h"
#include "lib/device/block_stack.h"
#include "lib/device/device_filter.h"
#include "lib/device/lun_id.h"
#include "lib/device/multipath.h"
#include "lib/device/queueing.h"
#include "lib/format/heartbeat.h"
#include "lib/store/blank.h"
#include "tools/setup/facts.h"

#define MIB (UINT64_C(1) << 20)

static const char *attribute(const char *dir, const char *name)
{
	char line[256];

	(void)cm_sysfs_line(line, sizeof(line), "%s/%s", dir, name);
	return text_printf("%s", line);
}

/* The first match of @pattern in @dir, or NULL. */
static const char *first_match(const char *dir, const char *pattern)
{
	PATHS_AUTO found = paths_find("%s/%s", dir, pattern);

	return found.gl_pathc ? text_printf("%s", found.gl_pathv[0]) : NULL;
}

static const char *number_of(const char *path)
{
	struct stat st;

	return stat(path, &st) || !S_ISBLK(st.st_mode) ? "" :
	       text_printf("%u:%u", major(st.st_rdev), minor(st.st_rdev));
}

const char *lun_content_word(enum lun_content content)
{
	static const char *const words[CONTENT_END] = {
		"", "blank", "empty-pv", "pv", "region", "path", "used", "read-only", "data",
		"unreadable",
	};

	return words[content];
}

/* Without @size_bytes, it is only read to tell a used LUN from one that is away. */
static enum lun_content disk_content(json_t *lun, uint64_t size_bytes, bool is_pv, bool reads_ends)
{
	static _Alignas(HB_SECTOR_MAX) uint8_t first[HB_SECTOR_MAX];
	int fd = open(doc_text(lun, "device"), O_RDONLY | O_DIRECT | O_CLOEXEC), r;
	struct hb_header header;
	enum lun_content content;

	if (fd < 0 || pread(fd, first, sizeof(first), 0) <= 0) {
		content = CONTENT_UNREADABLE;
	} else if (!size_bytes) {
		content = CONTENT_USED;
	} else if (!hb_header_decode(first, &header)) {
		content = CONTENT_REGION;
		doc_printf(lun, "detail", "%" PRIx64 "/%u", header.id, header.count);
	} else {
		/* An interrupted vgcreate leaves a label, and nothing after it. */
		r = blank_check(fd, is_pv ? MIB : 0,
				reads_ends ? size_bytes : MIN(size_bytes, 2 * MIB));
		if (r)
			content = r == -EEXIST ? CONTENT_DATA : CONTENT_UNREADABLE;
		else
			content = is_pv ? CONTENT_EMPTY_PV : CONTENT_BLANK;
	}
	if (fd >= 0)
		(void)close(fd);
	return content;
}

static enum lun_content content_of(json_t *lun, const char *dir, const struct pv_facts *pv,
				   bool reads_ends)
{
	const char *holder = first_match(dir, "holders/*");

	if (holder && text_starts(attribute(holder, "dm/uuid"), "mpath-")) {
		doc_printf(lun, "detail", "/dev/mapper/%s", attribute(holder, "dm/name"));
		return CONTENT_PATH;
	}
	if (pv && *pv->vg) {
		doc_set_text(lun, "detail", pv->vg);
		doc_set_number(lun, "free_mib", pv->free_bytes / MIB);
		TEXT_EACH_WORD(tag, pv->tags, ",")
			doc_set_add(doc_child(lun, "tags"), tag);
		return CONTENT_PV;
	}
	if (holder && text_starts(attribute(holder, "dm/uuid"), "LVM-"))
		return disk_content(lun, 0, false, false);
	if (holder || first_match(dir, "*/partition"))
		return CONTENT_USED;
	if (cm_sysfs_number("%s/ro", dir))
		return CONTENT_READ_ONLY;
	return disk_content(lun, cm_sysfs_number("%s/size", dir) * 512, pv, reads_ends);
}

static void multipath_add(void *lun, const struct multipath_map *map)
{
	doc_set_add(doc_child(lun, "multipaths"),
		    attribute(map->dir, "dm/uuid") + strlen("mpath-"));
}

static bool obeys_no_path_timeout(const char *dir, const struct device_filter *filter)
{
	struct multipath_state state;

	return multipath_is_map(dir) && multipath_read(attribute(dir, "dm/name"), &state) &&
	       state.queues && filter && block_stack_is_scanned(dir, filter) &&
	       !block_stack_has_system(dir);
}

static void lun_add(json_t *luns, const char *dir)
{
	const char *number = attribute(dir, "dev"), *map = attribute(dir, "dm/name");
	const char *name = text_printf("/dev/%s", basename(dir));
	struct lun_id id = { 0 };
	json_t *lun;
	char *end;

	if (!cm_sysfs_number("%s/size", dir) || cm_sysfs_number("%s/hidden", dir) ||
	    text_starts(attribute(dir, "dm/uuid"), "LVM-") || text_starts(name, "/dev/ram") ||
	    text_starts(name, "/dev/zram") || text_starts(name, "/dev/sr") ||
	    text_starts(name, "/dev/fd"))
		return;
	lun = doc_child(luns, number);
	doc_set_text(lun, "dir", dir);
	doc_set_text(lun, "device", *map ? text_printf("/dev/mapper/%s", map) : name);
	doc_set_add(doc_child(lun, "names"), doc_text(lun, "device"));
	doc_set_add(doc_child(lun, "names"), name);
	doc_set_number(lun, "size_mib", cm_sysfs_number("%s/size", dir) * 512 / MIB);
	doc_set_number(lun, "sector_bytes", cm_sysfs_number("%s/queue/logical_block_size", dir) ?:
		       cm_sysfs_number("%s/../queue/logical_block_size", dir));
	doc_set_text(lun, "ids", array_ids_at(dir).text);
	doc_set_number(lun, "command_timeout", command_timeout_s(dir));
	multipath_each_at(cm_dev_parse(number, &end), multipath_add, lun);
	if (lun_id_read(cm_dev_parse(number, &end), &id) && id.wwid)
		doc_printf(lun, "wwid", "%016" PRIx64, id.wwid);
}

/* A kernel name such as /dev/sdb can belong to another disk after the next boot. */
static void name_add(json_t *lun, const char *path)
{
	const char *device = doc_text(lun, "device");

	if (!lun || strstr(path, "/lvm-pv-uuid-"))
		return;
	doc_set_add(doc_child(lun, "names"), path);
	if (text_starts(path, "/dev/disk/") && !text_starts(device, "/dev/mapper/") &&
	    (!text_starts(device, "/dev/disk/") || strstr(path, "/wwn-")))
		doc_set_text(lun, "device", path);
}

json_t *facts_luns(const json_t *request, const struct node_facts *node)
{
	struct device_filter *filter = device_filter_load();
	json_auto_t *luns = json_object(), *wanted = json_object();

	PATH_EACH(dir, "/sys/class/block/*")
		lun_add(luns, dir);
	PATH_EACH(path, "/dev/disk/by-id/*")
		name_add(doc_get(luns, number_of(path)), path);
	DOC_EACH(path, doc_get(request, "paths")) {
		name_add(doc_get(luns, number_of(doc_string(path))), doc_string(path));
		doc_set_add(wanted, number_of(doc_string(path)));
	}
	DOC_EACH_MEMBER(lun, luns) {
		const char *dir = doc_text(lun, "dir");
		char *end;
		const struct pv_facts *pv = facts_pv(node, cm_dev_parse(DOC_KEY(lun), &end));
		bool is_wanted = doc_flag(request, "lists_luns") || doc_get(wanted, DOC_KEY(lun));
		bool reads_ends = is_wanted && doc_flag(request, "reads_ends");

		/* Another node may know a wanted LUN by its WWID alone. */
		if (is_wanted || doc_get(lun, "wwid"))
			doc_set_text(lun, "content",
				     lun_content_word(content_of(lun, dir, pv, reads_ends)));
		doc_set(lun, "is_filtered",
			json_boolean(!device_filter_accepts(filter, doc_text(lun, "device"))));
		doc_set(lun, "obeys_no_path_timeout",
			json_boolean(obeys_no_path_timeout(dir, filter)));
	}
	device_filter_free(filter);
	return doc_sorted(luns);
}
