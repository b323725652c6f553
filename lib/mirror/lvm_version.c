/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_version.c - the version ranges come from LVM's sources, releases 2.03.16 to 2.03.39. */
#include "lib/mirror/lvm_version.h"

#include <stdlib.h>
#include <string.h>

#include "lib/mirror/lvm_cmd.h"

#define TIMEOUT_S	30
#define VERSION_LABEL	"LVM version:"

static const struct {
	uint32_t first, last;
	const char *loss;
} features[LVM_FEATURE_COUNT] = {
	[LVM_FS_CHECK] = { LVM_VERSION(2, 3, 17), UINT32_MAX,
			   "lvreduce does not check the size of the file system" },
	[LVM_SUB_LV_SUFFIX] = { LVM_VERSION(2, 3, 36), UINT32_MAX, NULL },
	/* The log is debug output and has changed twice, so later releases are not trusted. */
	[LVM_KNOWN_LOCKD_LOG] = { LVM_VERSION(2, 3, 16), LVM_VERSION(2, 3, 39),
				  "cmirrorctl status does not list events of plain LVM commands" },
};

uint32_t lvm_version_parse(const char *text)
{
	uint32_t version = 0;

	text += strspn(text, " \t");
	for (int field = 0; field < 3; field++) {
		size_t digits = strspn(text, "0123456789");

		if (!digits || digits > 3 || (field < 2 && text[digits] != '.'))
			return LVM_VERSION_UNKNOWN;
		version = version * 1000 + (uint32_t)strtoul(text, NULL, 10);
		text += digits + 1;
	}
	return version;
}

bool lvm_version_is_tested(uint32_t version)
{
	return version == LVM_VERSION(2, 3, 16) || version == LVM_VERSION(2, 3, 31);
}

bool lvm_version_has(uint32_t version, enum lvm_feature feature)
{
	return version >= features[feature].first && version <= features[feature].last;
}

const char *lvm_feature_loss(enum lvm_feature feature)
{
	return features[feature].loss;
}

static uint32_t read_installed_version(void)
{
	char *const argv[] = { (char *)"lvm", (char *)"version", NULL };
	struct cm_errmsg ignored;
	const char *label;
	uint32_t version;
	char *text;

	if (lvm_cmd_run(argv, TIMEOUT_S, &text, &ignored))
		return LVM_VERSION_UNKNOWN;
	label = strstr(text, VERSION_LABEL);
	version = label ? lvm_version_parse(label + strlen(VERSION_LABEL)) : LVM_VERSION_UNKNOWN;
	free(text);
	return version;
}

bool lvm_has(enum lvm_feature feature)
{
	static uint32_t version;
	static bool is_read;

	if (!is_read)
		version = read_installed_version();
	is_read = true;
	return lvm_version_has(version, feature);
}
