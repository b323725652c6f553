/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/pv_binding.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "base/number_file.h"

struct path {
	char text[sizeof(PV_BINDING_DIR) + sizeof(CM_STATE_DIR) + 48];
};

uint64_t pv_key(const char *pv_uuid)
{
	return cm_hash64(0, pv_uuid, strlen(pv_uuid));
}

static struct path path_of(const char *dir, uint64_t key)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), "%s/pv-%016" PRIx64, dir, key);
	return path;
}

static struct path refusal_path(uint64_t key, const struct lun_id *lun)
{
	struct path path = path_of(PV_BINDING_DIR, key);
	size_t len = strlen(path.text);

	(void)snprintf(path.text + len, sizeof(path.text) - len, ".not-%" PRIx64,
		       lun->wwid ?: cm_hash64(0, lun, sizeof(*lun)));
	return path;
}

bool pv_binding_read(uint64_t key, struct pv_binding *binding)
{
	return number_file_load(path_of(PV_BINDING_DIR, key).text, binding, sizeof(*binding));
}

struct history {
	uint64_t wwid[NUMBER_FILE_MAX];	/* the newest first */
};

static struct history history_load(uint64_t key)
{
	struct history history = { { 0 } };

	(void)number_file_load(path_of(CM_STATE_DIR, key).text, &history, sizeof(history));
	return history;
}

bool pv_binding_has_left(uint64_t key, uint64_t wwid)
{
	struct history history = history_load(key);

	for (size_t i = 0; wwid && i < NUMBER_FILE_MAX; i++)
		if (history.wwid[i] == wwid)
			return i > 0;
	return false;
}

bool pv_binding_recall(uint64_t key, struct pv_binding *binding)
{
	if (pv_binding_read(key, binding))
		return true;
	*binding = (struct pv_binding){ .lun.wwid = history_load(key).wwid[0] };
	return binding->lun.wwid;
}

bool pv_refusal_read(uint64_t key, const struct lun_id *lun, struct pv_refusal *refusal)
{
	return number_file_load(refusal_path(key, lun).text, refusal, sizeof(*refusal));
}

int pv_binding_write(uint64_t key, const struct pv_binding *binding)
{
	(void)unlink(refusal_path(key, &binding->lun).text);
	return number_file_save(path_of(PV_BINDING_DIR, key).text, binding, sizeof(*binding));
}

int pv_refusal_write(uint64_t key, const struct lun_id *lun, struct pv_refusal refusal)
{
	int r = number_file_save(refusal_path(key, lun).text, &refusal, sizeof(refusal));
	struct pv_binding binding;

	if (!r && pv_binding_read(key, &binding) && lun_id_equal(&binding.lun, lun))
		(void)unlink(path_of(PV_BINDING_DIR, key).text);
	return r;
}

int pv_binding_persist(uint64_t key, uint64_t wwid)
{
	struct history history = history_load(key);

	if (history.wwid[0] == wwid)
		return 0;
	memmove(history.wwid + 1, history.wwid, sizeof(history) - sizeof(wwid));
	history.wwid[0] = wwid;
	(void)mkdir(CM_STATE_DIR, 0700);
	return number_file_save(path_of(CM_STATE_DIR, key).text, &history, sizeof(history));
}

void pv_binding_forget(uint64_t key)
{
	PATH_EACH(path, "%s*", path_of(PV_BINDING_DIR, key).text)
		(void)unlink(path);
}

bool pv_binding_excludes(const char *pv_uuid, dev_t dev)
{
	uint64_t key = pv_key(pv_uuid);
	struct pv_binding binding;
	struct pv_refusal refusal;
	struct lun_id lun;

	if (!lun_id_read(dev, &lun))
		return false;
	if (pv_binding_read(key, &binding))
		return !lun_id_equal(&binding.lun, &lun);
	return pv_refusal_read(key, &lun, &refusal);
}

bool pv_binding_was_on(const char *pv_uuid, dev_t dev)
{
	struct pv_binding binding;
	struct lun_id id;

	return pv_binding_recall(pv_key(pv_uuid), &binding) && lun_id_read(dev, &id) &&
	       lun_id_equal(&binding.lun, &id);
}
