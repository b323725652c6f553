/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The option lists of lvcreate(8), lvchange(8), vgchange(8), lvremove(8), lvextend(8), lvreduce(8),
 * lvresize(8), lvconvert(8), lvrename(8), vgreduce(8) and vgcfgrestore(8), versions 2.03.16 to
 * 2.03.39, with the synonyms that lvm takes and does not list.
 */
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_opts.h"

/* Every lvm command has these. */
#define OPT_DEFS_COMMON \
	{ "debug", 'd', false },	{ "help", 'h', false },		\
	{ "quiet", 'q', false },	{ "verbose", 'v', false },	\
	{ "yes", 'y', false },		{ "test", 't', false },		\
	{ "commandprofile", 0, true },	{ "config", 0, true },		\
	{ "driverloaded", 0, true },	{ "nolocking", 0, false },	\
	{ "lockopt", 0, true },		{ "longhelp", 0, false },	\
	{ "profile", 0, true },		{ "version", 0, false },	\
	{ "devicesfile", 0, true },	{ "devices", 0, true },		\
	{ "nohints", 0, false },	{ "journal", 0, true },		\
	{ "autobackup", 'A', true },	{ "noudevsync", 0, false },	\
	{ "reportformat", 0, true }

/* The two commands that activate share these. "available" is the old name of -a. */
#define OPT_DEFS_ACTIVATE \
	{ "activate", 'a', true },	{ "available", 'a', true },	\
	{ "ignoreactivationskip", 'K', false },				\
	{ "ignoreskippedcluster", 0, false },				\
	{ "partial", 'P', false },	{ "activationmode", 0, true },	\
	{ "monitor", 0, true },		{ "poll", 0, true },		\
	{ "ignorelockingfailure", 0, false }, { "ignoremonitoring", 0, false }, \
	{ "sysinit", 0, false },	{ "readonly", 0, false },	\
	{ "select", 'S', true },	{ "force", 'f', false },	\
	{ "addtag", 0, true },		{ "deltag", 0, true },		\
	{ "alloc", 0, true },		{ "detachprofile", 0, false },	\
	{ "metadataprofile", 0, true },	{ "setautoactivation", 0, true }, \
	{ "refresh", 0, false }

static const struct opt_def opt_defs_lvcreate[] = {
	OPT_DEFS_COMMON,
	{ "activate", 'a', true },	{ "available", 'a', true },
	{ "addtag", 0, true },		{ "alloc", 0, true },
	{ "cache", 'H', false },	{ "cachedevice", 0, true },
	{ "cachemetadataformat", 0, true }, { "cachemode", 0, true },
	{ "cachepolicy", 0, true },	{ "cachepool", 0, true },
	{ "cachesettings", 0, true },	{ "cachesize", 0, true },
	{ "cachevol", 0, true },	{ "chunksize", 'c', true },
	{ "compression", 0, true },	{ "contiguous", 'C', true },
	{ "corelog", 0, false },	{ "deduplication", 0, true },
	{ "discards", 0, true },	{ "errorwhenfull", 0, true },
	{ "extents", 'l', true },	{ "ignoreactivationskip", 'K', false },
	{ "ignoremonitoring", 0, false }, { "major", 'j', true },
	{ "maxrecoveryrate", 0, true },	{ "metadataprofile", 0, true },
	{ "minor", 0, true },		{ "minrecoveryrate", 0, true },
	{ "mirrorlog", 0, true },	{ "mirrors", 'm', true },
	{ "monitor", 0, true },		{ "name", 'n', true },
	{ "nosync", 0, false },		{ "permission", 'p', true },
	{ "persistent", 'M', true },	{ "poolmetadatasize", 0, true },
	{ "poolmetadataspare", 0, true }, { "raidintegrity", 0, true },
	{ "raidintegrityblocksize", 0, true }, { "raidintegritymode", 0, true },
	{ "raidmaxrecoveryrate", 0, true }, { "raidminrecoveryrate", 0, true },
	{ "readahead", 'r', true },	{ "regionsize", 'R', true },
	{ "setactivationskip", 'k', true }, { "setautoactivation", 0, true },
	{ "size", 'L', true },		{ "snapshot", 's', false },
	{ "stripes", 'i', true },	{ "stripesize", 'I', true },
	{ "thin", 'T', false },		{ "thinpool", 0, true },
	{ "type", 0, true },		{ "vdo", 0, false },
	{ "vdopool", 0, true },		{ "vdosettings", 0, true },
	{ "virtualoriginsize", 0, true }, { "virtualsize", 'V', true },
	{ "wipesignatures", 'W', true }, { "zero", 'Z', true },
	{ "integritysettings", 0, true }, { "pooldatavdo", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvchange[] = {
	OPT_DEFS_COMMON,
	OPT_DEFS_ACTIVATE,
	{ "cachemode", 0, true },	{ "cachepolicy", 0, true },
	{ "cachesettings", 0, true },	{ "compression", 0, true },
	{ "contiguous", 'C', true },	{ "deduplication", 0, true },
	{ "discards", 0, true },	{ "errorwhenfull", 0, true },
	{ "major", 'j', true },		{ "maxrecoveryrate", 0, true },
	{ "minor", 0, true },		{ "minrecoveryrate", 0, true },
	{ "permission", 'p', true },	{ "persistent", 'M', true },
	{ "raidmaxrecoveryrate", 0, true }, { "raidminrecoveryrate", 0, true },
	{ "raidrebuild", 0, true },
	{ "raidsyncaction", 0, true },	{ "raidwritebehind", 0, true },
	{ "raidwritemostly", 0, true },	{ "readahead", 'r', true },
	{ "rebuild", 0, true },		{ "resync", 0, false },
	{ "setactivationskip", 'k', true }, { "syncaction", 0, true },
	{ "vdosettings", 0, true },	{ "writebehind", 0, true },
	{ "writemostly", 0, true },	{ "zero", 'Z', true },
	{ "integritysettings", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgchange[] = {
	OPT_DEFS_COMMON,
	OPT_DEFS_ACTIVATE,
	{ "autoactivation", 0, true },	{ "clustered", 'c', true },
	{ "lockstart", 0, false },	{ "lock-start", 0, false },
	{ "lockstop", 0, false },	{ "lock-stop", 0, false },
	{ "locktype", 0, true },	{ "lock-type", 0, true },
	{ "logicalvolume", 'l', true },	{ "maxphysicalvolumes", 'p', true },
	{ "metadatacopies", 0, true },	{ "physicalextentsize", 's', true },
	{ "pvmetadatacopies", 0, true }, { "resizable", 'x', true },
	{ "resizeable", 'x', true },	{ "systemid", 0, true },
	{ "uuid", 'u', false },		{ "vgmetadatacopies", 0, true },
	{ "majoritypvs", 0, false },	{ "persist", 0, true },
	{ "removekey", 0, true },	{ "setlockargs", 0, true },
	{ "setpersist", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvremove[] = {
	OPT_DEFS_COMMON,
	{ "force", 'f', false },	{ "select", 'S', true },
	{ "nohistory", 0, false },
	{ NULL, 0, false },
};

/* The three commands that change a size share these. */
#define OPT_DEFS_RESIZE \
	{ "extents", 'l', true },	{ "force", 'f', false },	\
	{ "fs", 0, true },		{ "fsmode", 0, true },		\
	{ "nofsck", 'n', false },	{ "resizefs", 'r', false },	\
	{ "size", 'L', true }

#define OPT_DEFS_GROW \
	{ "alloc", 0, true },		{ "nosync", 0, false },		\
	{ "poolmetadatasize", 0, true }, { "stripes", 'i', true },	\
	{ "stripesize", 'I', true },	{ "type", 0, true }

static const struct opt_def opt_defs_lvextend[] = {
	OPT_DEFS_COMMON,
	OPT_DEFS_RESIZE,
	OPT_DEFS_GROW,
	{ "mirrors", 'm', true },	{ "usepolicies", 0, false },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvreduce[] = {
	OPT_DEFS_COMMON,
	OPT_DEFS_RESIZE,
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvresize[] = {
	OPT_DEFS_COMMON,
	OPT_DEFS_RESIZE,
	OPT_DEFS_GROW,
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvconvert[] = {
	OPT_DEFS_COMMON,
	{ "alloc", 0, true },		{ "background", 'b', false },
	{ "cache", 'H', false },	{ "cachedevice", 0, true },
	{ "cachemetadataformat", 0, true }, { "cachemode", 0, true },
	{ "cachepolicy", 0, true },	{ "cachepool", 0, true },
	{ "cachesettings", 0, true },	{ "cachesize", 0, true },
	{ "cachevol", 0, true },	{ "chunksize", 'c', true },
	{ "compression", 0, true },	{ "corelog", 0, false },
	{ "deduplication", 0, true },	{ "discards", 0, true },
	{ "errorwhenfull", 0, true },	{ "force", 'f', false },
	{ "interval", 'i', true },	{ "merge", 0, false },
	{ "mergemirrors", 0, false },	{ "mergesnapshot", 0, false },
	{ "mergethin", 0, false },	{ "metadataprofile", 0, true },
	{ "mirrorlog", 0, true },	{ "mirrors", 'm', true },
	{ "name", 'n', true },		{ "originname", 0, true },
	{ "poolmetadata", 0, true },	{ "poolmetadatasize", 0, true },
	{ "poolmetadataspare", 0, true }, { "raidintegrity", 0, true },
	{ "raidintegrityblocksize", 0, true }, { "raidintegritymode", 0, true },
	{ "readahead", 'r', true },	{ "regionsize", 'R', true },
	{ "repair", 0, false },		{ "replace", 0, true },
	{ "snapshot", 's', false },	{ "split", 0, false },
	{ "splitcache", 0, false },	{ "splitmirrors", 0, true },
	{ "splitsnapshot", 0, false },	{ "startpoll", 0, false },
	{ "stripes", 0, true },		{ "stripesize", 'I', true },
	{ "swapmetadata", 0, false },	{ "thin", 'T', false },
	{ "thinpool", 0, true },	{ "trackchanges", 0, false },
	{ "type", 0, true },		{ "uncache", 0, false },
	{ "usepolicies", 0, false },	{ "vdopool", 0, true },
	{ "vdosettings", 0, true },	{ "virtualsize", 'V', true },
	{ "zero", 'Z', true },
	{ "integritysettings", 0, true }, { "pooldatavdo", 0, true },
	{ "setactivationskip", 'k', true }, { "wipesignatures", 'W', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_lvrename[] = {
	OPT_DEFS_COMMON,
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgreduce[] = {
	OPT_DEFS_COMMON,
	{ "all", 'a', false },		{ "force", 'f', false },
	{ "mirrorsonly", 0, false },	{ "removemissing", 0, false },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgcfgrestore[] = {
	OPT_DEFS_COMMON,
	{ "file", 'f', true },		{ "force", 0, false },
	{ "list", 'l', false },		{ "metadatatype", 'M', true },
	{ NULL, 0, false },
};

/* Commands that are only checked (cmlvm_guard.h). Options missing here still reach lvm. */

static const struct opt_def opt_defs_pvchange[] = {
	OPT_DEFS_COMMON,
	{ "addtag", 0, true },		{ "all", 'a', false },
	{ "allocatable", 'x', true },	{ "deltag", 0, true },
	{ "force", 'f', false },	{ "metadataignore", 0, true },
	{ "select", 'S', true },	{ "uuid", 'u', false },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_pvresize[] = {
	OPT_DEFS_COMMON,
	{ "setphysicalvolumesize", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_pvck[] = {
	OPT_DEFS_COMMON,
	{ "dump", 0, true },		{ "file", 'f', true },
	{ "labelsector", 0, true },	{ "pvmetadatacopies", 0, true },
	{ "repair", 0, false },		{ "repairtype", 0, true },
	{ "settings", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_pvcreate[] = {
	OPT_DEFS_COMMON,
	{ "bootloaderareasize", 0, true }, { "dataalignment", 0, true },
	{ "dataalignmentoffset", 0, true }, { "force", 'f', false },
	{ "labelsector", 0, true },	{ "metadatacopies", 0, true },
	{ "metadataignore", 0, true },	{ "metadatasize", 0, true },
	{ "metadatatype", 'M', true },	{ "norestorefile", 0, false },
	{ "pvmetadatacopies", 0, true }, { "restorefile", 0, true },
	{ "setphysicalvolumesize", 0, true }, { "uuid", 'u', true },
	{ "zero", 'Z', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_pvmove[] = {
	OPT_DEFS_COMMON,
	{ "abort", 0, false },		{ "alloc", 0, true },
	{ "atomic", 0, false },		{ "background", 'b', false },
	{ "interval", 'i', true },	{ "name", 'n', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_pvremove[] = {
	OPT_DEFS_COMMON,
	{ "force", 'f', false },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgcreate[] = {
	OPT_DEFS_COMMON,
	{ "addtag", 0, true },		{ "alloc", 0, true },
	{ "clustered", 'c', true },	{ "dataalignment", 0, true },
	{ "dataalignmentoffset", 0, true }, { "force", 'f', false },
	{ "labelsector", 0, true },	{ "locktype", 0, true },
	{ "maxlogicalvolumes", 'l', true }, { "maxphysicalvolumes", 'p', true },
	{ "metadatacopies", 0, true },	{ "metadataprofile", 0, true },
	{ "metadatasize", 0, true },	{ "metadatatype", 'M', true },
	{ "physicalextentsize", 's', true }, { "pvmetadatacopies", 0, true },
	{ "setautoactivation", 0, true }, { "shared", 0, false },
	{ "systemid", 0, true },	{ "vgmetadatacopies", 0, true },
	{ "zero", 'Z', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgextend[] = {
	OPT_DEFS_COMMON,
	{ "dataalignment", 0, true },	{ "dataalignmentoffset", 0, true },
	{ "force", 'f', false },	{ "labelsector", 0, true },
	{ "metadatacopies", 0, true },	{ "metadataignore", 0, true },
	{ "metadatasize", 0, true },	{ "metadatatype", 'M', true },
	{ "pvmetadatacopies", 0, true }, { "restoremissing", 0, false },
	{ "zero", 'Z', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgimport[] = {
	OPT_DEFS_COMMON,
	{ "all", 'a', false },		{ "force", 'f', false },
	{ "select", 'S', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgimportclone[] = {
	OPT_DEFS_COMMON,
	{ "basevgname", 'n', true },	{ "import", 'i', false },
	{ "importdevices", 0, false },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgremove[] = {
	OPT_DEFS_COMMON,
	{ "force", 'f', false },	{ "select", 'S', true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgsplit[] = {
	OPT_DEFS_COMMON,
	{ "alloc", 0, true },		{ "clustered", 'c', true },
	{ "maxlogicalvolumes", 'l', true }, { "maxphysicalvolumes", 'p', true },
	{ "metadatacopies", 0, true },	{ "metadatatype", 'M', true },
	{ "name", 'n', true },		{ "poolmetadataspare", 0, true },
	{ "vgmetadatacopies", 0, true },
	{ NULL, 0, false },
};

static const struct opt_def opt_defs_vgmknodes[] = {
	OPT_DEFS_COMMON,
	{ "ignorelockingfailure", 0, false }, { "refresh", 0, false },
	{ NULL, 0, false },
};

#define DEFS(command) { #command, opt_defs_##command }

const struct opt_def *opt_defs_of(const char *command)
{
	static const struct {
		const char *command;
		const struct opt_def *defs;
	} all[] = {
		DEFS(lvcreate), DEFS(lvchange), DEFS(vgchange), DEFS(lvremove), DEFS(lvextend),
		DEFS(lvreduce), DEFS(lvresize), DEFS(lvconvert), DEFS(lvrename), DEFS(vgreduce),
		DEFS(vgcfgrestore), DEFS(pvchange), DEFS(pvck), DEFS(pvcreate), DEFS(pvmove),
		DEFS(pvresize),
		DEFS(pvremove), DEFS(vgcreate), DEFS(vgimportclone), DEFS(vgremove), DEFS(vgsplit),
		DEFS(vgextend), DEFS(vgimport), DEFS(vgmknodes),
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
		if (!strcmp(all[i].command, command))
			return all[i].defs;
	return opt_defs_lvrename;
}
