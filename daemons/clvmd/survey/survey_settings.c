/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_settings.c - the settings of this node that decide whether a mirror survives an array. */
#include <stdlib.h>

#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"
#include "lib/device/queueing.h"
#include "lib/lvm/autoextend.h"
#include "lib/lvm/lvm_config.h"

#define SETTINGS_PATH INVENTORY_DIR "/settings"

static const json_t *probed;	/* for the check, which runs in a child */

/* LVM runs only after a change of its files. */
static void lvm_settings_add(json_t *answer)
{
	json_auto_t *last = json_load_file(SETTINGS_PATH, 0, NULL);
	uint64_t hash = lvm_config_hash();
	struct autoextend_policy policy;
	struct dm_config_tree *tree;
	struct cm_errmsg ignored;

	doc_copy(answer, last, "activation_mode", "use_lvmlockd", "use_devicesfile",
		 "snapshot_autoextend", "lvm_hash", NULL);
	if (doc_number(last, "lvm_hash") == hash || lvm_config_read(NULL, &tree, &ignored))
		return;
	doc_set_text(answer, "activation_mode",
		     dm_config_find_str(tree->root, "activation/activation_mode", "degraded"));
	doc_set_text(answer, "use_lvmlockd",
		     dm_config_find_bool(tree->root, "global/use_lvmlockd", 0) ? "1" : "0");
	doc_set(answer, "use_devicesfile",
		json_boolean(dm_config_find_bool(tree->root, "devices/use_devicesfile", 0)));
	policy = autoextend_policy_of(tree);
	doc_set_text(answer, "snapshot_autoextend", autoextend_is_on(&policy) ? "on" : "off");
	doc_set_number(answer, "lvm_hash", hash);
	dm_config_destroy(tree);
}

static int settings_check(const char *unused, json_t *answer)
{
	bool has_timeout = doc_number(probed, "no_path_timeout");
	char *retries = NULL;

	(void)unused;
	lvm_settings_add(answer);
	DOC_EACH_MEMBER(vg, doc_get(probed, "vgs"))
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			if (queueing_is_unlimited(doc_number(pv, "dev"), has_timeout, &retries))
				doc_set_number(doc_child(answer, "queueing"), DOC_KEY(pv), 1);
	free(retries);
	(void)doc_save(answer, SETTINGS_PATH, FILE_CACHED);
	return 0;
}

void survey_settings_ask(struct checks *checks, const json_t *probes)
{
	probed = probes;
	checks_add(checks, "settings", settings_check, NULL);
}

static void conf_judge(json_t *doc)
{
	struct cm_errmsg err;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &err))
		survey_finding(doc, FINDING_CONF_INVALID, NULL, "%s", err.text);
	survey_notify(doc, &conf.notify);
}

/* A check that is late still ends, and serves the next report. */
void survey_settings(json_t *doc, struct checks *checks)
{
	int r = checks_result(checks, "settings");
	json_auto_t *settings = r ? json_load_file(SETTINGS_PATH, 0, NULL) :
				    json_incref(checks_answer(checks, "settings"));

	if (!settings)
		survey_daemon_failed(doc, "lvmconfig or multipathd", NULL, r);
	doc_copy(doc, settings, "activation_mode", "use_lvmlockd", "use_devicesfile", "queueing",
		 "snapshot_autoextend", NULL);
	conf_judge(doc);
}
