/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_files.c - the configuration that decides how the node runs after its next boot. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/report/collect/collect.h"

#define DKMS_DIR	"/var/lib/dkms/cmirror"
#define KERNEL_PREFIX	"/boot/vmlinuz-"
#define AUTHKEY_FILE	"/etc/corosync/authkey"
#define AUTHKEY_BYTES	4096	/* the most that corosync reads */

static enum unit_state unit_state_of(enum unit_id unit, const glob_t *links)
{
	char path[PATH_MAX], target[sizeof("/dev/null")] = "";

	(void)snprintf(path, sizeof(path), "/etc/systemd/system/%s.service", unit_name(unit));
	if (readlink(path, target, sizeof(target) - 1) > 0 && !strcmp(target, "/dev/null"))
		return UNIT_MASKED;
	for (size_t i = 0; i < links->gl_pathc; i++)
		if (!strcmp(basename(links->gl_pathv[i]), basename(path)))
			return UNIT_ENABLED;
	return UNIT_DISABLED;
}

static void units_read(struct file_facts *files)
{
	PATHS_AUTO links = paths_find("/{etc,lib}/systemd/system/*.{wants,requires}/*.service");

	for (enum unit_id unit = 0; unit < UNIT_COUNT; unit++)
		files->unit[unit] = unit_state_of(unit, &links);
}

/* Whoever has given the module to DKMS wants it, also in the kernel that boots next. */
static void dkms_read(struct file_facts *files)
{
	PATHS_AUTO kernels = {};
	TEXT_AUTO *modules = NULL;
	const char *newest = "";
	char path[PATH_MAX];

	if (access(DKMS_DIR, F_OK))
		return;
	kernels = paths_find(KERNEL_PREFIX "*");
	for (size_t i = 0; i < kernels.gl_pathc; i++)
		if (strverscmp(kernels.gl_pathv[i] + strlen(KERNEL_PREFIX), newest) > 0)
			newest = kernels.gl_pathv[i] + strlen(KERNEL_PREFIX);
	(void)snprintf(path, sizeof(path), "/lib/modules/%s/modules.dep", newest);
	modules = file_text(path);
	if (!modules || !strstr(modules, "/dm-log-cmirror.ko"))
		FACT_SET(files->unbuilt_kernel, newest);
}

static void setting_add(struct file_facts *files, const char *key, const char *value)
{
	struct setting_facts *setting = APPEND_TO(files, setting);

	FACT_SET(setting->key, key);
	FACT_SET(setting->value, value);
}

static void own_conf_read(struct file_facts *files)
{
	char words[CONF_WORDS_BYTES], *rest = words;
	struct cm_errmsg err;

	conf_defaults(&files->conf);
	if (conf_read(CM_CONF_FILE, &files->conf, &err)) {
		FACT_SET(files->conf_error, err.text);
		return;
	}
	conf_words(&files->conf, words);
	while (rest) {
		char *value = strsep(&rest, " ");
		const char *key = strsep(&value, "=");

		setting_add(files, key, value);
	}
}

/* 32 bits tell two keys apart, and are too few to help in guessing one. */
static void authkey_add(struct file_facts *files, const char *path)
{
	char key[AUTHKEY_BYTES], value[FACT_WORD_BYTES] = "missing";
	ssize_t bytes = file_head(path, key, sizeof(key));

	if (bytes > 0)
		(void)snprintf(value, sizeof(value), "hash %08x",
			       (uint32_t)cm_hash64(0, key, (size_t)bytes));
	explicit_bzero(key, sizeof(key));
	setting_add(files, "authkey", value);
}

static void corosync_conf_take(struct file_facts *files, char *text)
{
	enum { NAME, TRANSPORT, TOKEN, CIPHER, HASH, TWO_NODE, KEYFILE };
	struct setting_facts found[] = {
		[NAME] = { "cluster_name", "not set" }, [TRANSPORT] = { "transport", "knet" },
		[TOKEN] = { "token", "not set" }, [CIPHER] = { "crypto_cipher", "none" },
		[HASH] = { "crypto_hash", "none" }, [TWO_NODE] = { "two_node", "0" },
		[KEYFILE] = { "keyfile", AUTHKEY_FILE },
	};
	char key[32], value[FACT_WORD_BYTES];
	bool has_inline_key = false;
	uint32_t nodes = 0;

	while (text) {
		if (sscanf(strsep(&text, "\n"), " %31[a-z_] : %63s", key, value) != 2)
			continue;
		for (size_t i = 0; i < CM_ARRAY_COUNT(found); i++)
			if (!strcmp(key, found[i].key))
				FACT_SET(found[i].value, value);
		nodes += !strcmp(key, "nodeid");
		has_inline_key |= !strcmp(key, "key");
	}
	for (size_t i = 0; i < KEYFILE; i++)
		setting_add(files, found[i].key, found[i].value);
	(void)snprintf(value, sizeof(value), "%u nodes", nodes);
	setting_add(files, "nodelist", value);
	if (strcmp(found[HASH].value, "none") != 0 && !has_inline_key)
		authkey_add(files, found[KEYFILE].value);
}

static void resource_add(void *ctx, const struct cib_volume *volume)
{
	TEXT_AUTO *agent = file_text(PACEMAKER_LVM_AGENT);
	struct file_facts *files = ctx;

	if (HAS_ROOM(files, resource))
		*APPEND_TO(files, resource) = (struct resource_facts){
			*volume, cib_volume_starts_degraded(volume, agent) };
}

int files_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	TEXT_AUTO *corosync_conf = file_text(COROSYNC_CONF);
	struct file_facts *files = &facts->files;
	/* Only clvmd runs early enough to see what dlm_controld loads. It alone is not patient. */
	int r = fence_devices_read(!facts->is_patient, &files->fencing);

	if (r)
		FACT_SET(files->fencing_error, cm_strerror(r));
	if (!access(SYSTEMD_DIR, F_OK))
		units_read(files);
	dkms_read(files);
	own_conf_read(files);
	files->has_corosync_conf = corosync_conf;
	if (corosync_conf)
		corosync_conf_take(files, corosync_conf);
	files->pacemaker_owns_locks = pacemaker_owns_locks();
	if (pacemaker_fencer_runs())
		pacemaker_volume_each(resource_add, files);
	return 0;
}
