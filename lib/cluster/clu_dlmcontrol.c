/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The live configuration of dlm_controld; what "dlm_tool dump_config" prints. dlm.conf itself does
 * not do: command line options override it, and it may have been edited since.
 */
#include "lib/cluster/clu_dlmcontrol.h"

#include <stdint.h>
#include <string.h>
#include <sys/types.h>

#include <libdlm.h>
#include <libdlmcontrol.h>

#include "base/err.h"
#include "base/startup_fencing.h"
#include "lib/cluster/o2cb_state.h"

CM_STATIC_ASSERT(CLU_DLMCONTROL_BYTES > DLMC_DUMP_SIZE);

/*
 * dlm 4.3 added the second argument without changing the soname, so the header at build time does
 * not tell which library is loaded. Always pass it: the older function ignores an extra argument.
 */
int clu_dlmcontrol_dump_config(char *buf, int *daemon_result) __asm__("dlmc_dump_config");

int clu_dlmcontrol_fencing(char *buf, bool *is_on)
{
	int daemon_result = 0;

	/* cmirror-dlmd always waits for fencing, also at startup. */
	if (o2cb_state_is_published()) {
		*is_on = true;
		return 0;
	}
	memset(buf, 0, CLU_DLMCONTROL_BYTES);
	if (clu_dlmcontrol_dump_config(buf, &daemon_result) < 0 || daemon_result < 0)
		return CM_E_CLU_LOST;
	return clu_dlmcontrol_parse(buf, is_on);
}

/* "1", "0": the first character behind "\nkey="; '\0' when the line is not there. */
static char value_of(const char *text, const char *key)
{
	size_t len = strlen(key);
	const char *line;

	for (line = text; line; line = strchr(line, '\n')) {
		line += *line == '\n';
		if (strncmp(line, key, len) == 0 && line[len] == '=')
			return line[len + 1];
	}
	return '\0';
}

bool clu_dlmcontrol_is_off(const char *text, const char *key)
{
	return value_of(text, key) == '0';
}

int clu_dlmcontrol_parse(const char *text, bool *is_on)
{
	char fencing = value_of(text, "enable_fencing");
	char startup = value_of(text, "enable_startup_fencing");

	if ((fencing != '0' && fencing != '1') || (startup != '0' && startup != '1'))
		return CM_E_CLU_LOST;
	*is_on = fencing == '1' && (startup == '1' || startup_fencing_was_pacemakers());
	return 0;
}

/* A value that is not the default is followed by its source. */
bool clu_dlmcontrol_may_waive(const char *text)
{
	bool is_on = false;

	return !clu_dlmcontrol_parse(text, &is_on) && is_on &&
	       value_of(text, "enable_quorum_fencing") == '1' &&
	       strstr(text, "\nenable_quorum_lockspace=1\n");
}

void clu_dlmcontrol_waive_quorum(char *buf)
{
	char setting[DLMC_RUN_COMMAND_LEN] = "enable_quorum_lockspace=0";
	bool is_on;

	if (!o2cb_state_is_published() && !clu_dlmcontrol_fencing(buf, &is_on) &&
	    clu_dlmcontrol_may_waive(buf))
		(void)dlmc_set_config(setting);
}
