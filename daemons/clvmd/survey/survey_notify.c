/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_notify.c - passes on the state of cmirror-notify.service, and warns if it cannot send. */
#include "base/clock.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/paths.h"

#define ADVICE "correct that, and check it there with cmirrorctl notify test"

void survey_notify(json_t *doc, const struct notify_conf *conf)
{
	json_auto_t *published = json_load_file(NOTIFY_STATE_FILE, 0, NULL);
	bool is_running = cm_clock_ms() < doc_number(published, "until_ms");
	json_t *channels = doc_get(published, "channels");

	if (channels) {
		doc_copy(doc_child(doc, "notify"), published, "channels", NULL);
		doc_set(doc_child(doc, "notify"), "is_running", json_boolean(is_running));
	}
	if (*conf->error)
		survey_finding(doc, FINDING_WARNING, ADVICE, "%s", conf->error);
	if (!is_running && (*conf->mail || *conf->program))
		survey_finding(doc, FINDING_WARNING, "systemctl restart cmirror-notify",
			       "cmirror-notify is not running, so this node sends no notification");
	DOC_EACH_MEMBER(channel, channels) {
		struct channel_state state = channel_state_decode(channel);

		if (is_running && state.is_failing)
			survey_finding(doc, FINDING_WARNING, ADVICE,
				       "a notification is not delivered: %s", state.error ?: "");
	}
}
