/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm_version.h - what depends on the version of LVM. Other code asks for a feature by name and
 * never compares version numbers.
 *
 * The version is read at run time, because LVM can be upgraded under an existing build.
 */
#ifndef CM_MIRROR_LVM_VERSION_H
#define CM_MIRROR_LVM_VERSION_H

#include <stdint.h>

#define LVM_VERSION(major, minor, patch) ((major) * 1000000U + (minor) * 1000U + (patch))
#define LVM_VERSION_UNKNOWN	0U	/* has no feature */
#define LVM_VERSIONS_TESTED	"2.03.16 and 2.03.31"

enum lvm_feature {
	LVM_FS_CHECK,		/* lvreduce checks the file system, and takes --fs */
	LVM_SUB_LV_SUFFIX,	/* the dm uuids of mirror legs and logs end in "-real" */
	LVM_KNOWN_LOCKD_LOG,	/* lvmlockd's log has a format that lvmlockd_log.h reads */
	LVM_FEATURE_COUNT
};

/* The version that @text starts with, as in "2.03.31(2) (2025-02-27)", or LVM_VERSION_UNKNOWN. */
uint32_t lvm_version_parse(const char *text);
/* The version that printed @text, the output of vgcfgbackup, or LVM_VERSION_UNKNOWN. */
uint32_t lvm_version_of_metadata(const char *text);
bool lvm_version_is_tested(uint32_t version);
bool lvm_version_has(uint32_t version, enum lvm_feature feature);
/* What the user loses without @feature, as a static clause, or NULL if nothing. */
const char *lvm_feature_loss(enum lvm_feature feature);

/*
 * Whether the installed LVM has @feature. The first call of a process runs `lvm version` and
 * blocks, so make it before suspending a device, and never in a main loop. One thread only.
 */
bool lvm_has(enum lvm_feature feature);

#endif
