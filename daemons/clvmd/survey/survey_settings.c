/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_settings.c - the settings of this node that decide whether a mirror survives an array. */
#include <stdlib.h>

#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/device/queueing.h"
#include "lib/lvm/lvm_config.h"
#include "lib/report/collect/collect.h"

#define SETTINGS_PATH INVENTORY_DIR "/settings"

static const json_t *probed;	/* for the check, which runs in a child */

/* LVM runs only after a change of its files. */
static void lvm_settings_add(json_t *answer)
{
	json_auto_t *last = json_load_file(SETTINGS_PATH, 0, NULL);
	uint64_t hash = lvm_config_hash();
	NODE_FACTS_AUTO *facts = node_facts_new();
	const struct lvm_conf_facts *conf = &facts->lvm_conf;
	struct cm_errmsg ignored;

	doc_copy(answer, last, "activation_mode", "use_lvmlockd", "use_devicesfile",
		 "snapshot_autoextend", "lvm_hash", NULL);
	if (doc_number(last, "lvm_hash") == hash || lvm_conf_facts_read(facts, &ignored))
		return;
	doc_set_text(answer, "activation_mode", conf->activation_mode);
	doc_set_text(answer, "use_lvmlockd", conf->use_lvmlockd ? "1" : "0");
	doc_set(answer, "use_devicesfile", json_boolean(conf->use_devicesfile));
	doc_set_text(answer, "snapshot_autoextend", conf->extends_snapshots ? "on" : "off");
	doc_set_number(answer, "lvm_hash", hash);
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

/* A check that is late still ends, and serves the next report. */
void survey_settings(json_t *doc, struct checks *checks)
{
	int r = checks_result(checks, "settings");
	json_auto_t *settings = r ? json_load_file(SETTINGS_PATH, 0, NULL) :
				    json_incref(checks_answer(checks, "settings"));

	if (!settings)
		survey_silence(doc, "lvmconfig or multipathd");
	doc_copy(doc, settings, "activation_mode", "use_lvmlockd", "use_devicesfile", "queueing",
		 "snapshot_autoextend", NULL);
}
