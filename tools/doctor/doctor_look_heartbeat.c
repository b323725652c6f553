/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/device/array_id.h"
#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_look.h"

void look_array(const char *dir, char name[ARRAY_NAME_BYTES])
{
	struct array_ids ids = array_ids_at(dir);
	const char *colon = (strncmp(ids.text, "disk:", 5) ? strchr : strrchr)(ids.text, ':');

	ids.text[strcspn(ids.text, " ")] = '\0';
	(void)snprintf(name, ARRAY_NAME_BYTES, "%s", colon ? colon + 1 : "");
}

static void print_line(void *out, const char *key, const char *value)
{
	char dir[64], name[ARRAY_NAME_BYTES];
	struct stat st;

	fprintf(out, "%s%s%s\n", key, *key ? "=" : "", value);
	if (strcmp(key, "device") || stat(value, &st) || !S_ISBLK(st.st_mode))
		return;
	snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(st.st_rdev), minor(st.st_rdev));
	look_array(dir, name);
	fprintf(out, "array=%s\n", name);
}

int look_heartbeat(FILE *out)
{
	struct cm_errmsg err;
	struct o2cb_conf conf;
	int r = ctl_client_call(DLMD_SOCKET, "status", 0, print_line, out, &err);

	if (r && r != -ECONNREFUSED) {
		fprintf(out, "%s\n", err.text);
		return 1;
	}
	if (r && !*look_text(err.text, sizeof(err.text), DLMD_ERROR_FILE))
		return 0;
	if (r)
		fprintf(out, "start_error=%s\n", err.text);
	if (o2cb_conf_read(&conf, &err))
		fprintf(out, "\nconf_error=%s\n", err.text);
	else
		fprintf(out, "\nconf_threshold=%u\n", conf.threshold);
	return 0;
}
