/* SPDX-License-Identifier: GPL-2.0-only */
/* cmirror.conf is read as its author meant it, or refused with line and cause. */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/daemon/conf.h"
#include "test/lib/tap.h"

static int read_bytes(const char *text, size_t len, struct conf *conf, struct cm_errmsg *err)
{
	int r, fd = memfd_create("conf", MFD_CLOEXEC);
	ssize_t written;
	char path[64];

	CM_ASSERT(fd >= 0);
	written = write(fd, text, len);
	CM_ASSERT(written == (ssize_t)len);
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	conf_defaults(conf);
	err->text[0] = '\0';
	r = conf_read(path, conf, err);
	(void)close(fd);
	return r;
}

static void test_accepted(void)
{
	static const char *const ninety[] = {
		"repair_delay = 090\n", "repair_delay=+90", "repair_delay\t=\n90# slow\n",
		"# slow\rrepair_delay = 90\r", "# slow\r\nrepair_delay = 90\r\n",
		"\xef\xbb\xbfrepair_delay = 90\n", "# gr\xfc\xdf\nrepair_delay = 90\n",
		"client = module self_fence = 'log' \"repair_delay\" = [ 90 ]",
		"repair_delay = 5\nrepair_delay = 90\n", "clvmd/x = [1, 2]\nrepair_delay = 90\n",
		"repair_delay = 90 clvmd { a { b = \"}\\\"\" } # }\n repair_delay = 1 }",
	};
	struct cm_errmsg err;
	struct conf conf;

	for (size_t i = 0; i < CM_ARRAY_COUNT(ninety); i++) {
		IS_INT(read_bytes(ninety[i], strlen(ninety[i]), &conf, &err), 0, "text %zu", i);
		IS_U64(conf.repair_delay_s, 90, "means 90 %s", err.text);
	}
	OK(!conf.has_log_format, "nothing to warn of");
	IS_INT(read_bytes("log_format = 1", 14, &conf, &err), 0, "a key of earlier releases");
	OK(conf.has_log_format, "is noted for the warning");
}

static void test_refused(void)
{
	static const char *const bad[][2] = {
		{ "\nrepair_delay = 90s", "line 2: repair_delay: must be a number" },
		{ "\r\n\r\nrepair_delay = 1,200", "line 3: repair_delay: must be" },
		{ "\r\rrepair_delay = 1 200", "line 3: 200: expected key = value" },
		{ "repair_delay = -", "line 1: repair_delay: must be" },
		{ "repair_delay = +", "line 1: repair_delay: must be" },
		{ "repair_delay = 0x5a", "line 1: repair_delay: must be" },
		{ "repair_delay = 4294967386", "line 1: repair_delay: must be" },
		{ "repair_delay =\nclient = auto", "line 1: repair_delay: must be" },
		{ "repair_delay =\n", "line 1: the value is missing" },
		{ "repair_delay\xc2\xa0= 90", "line 1: byte 0xc2" },
		{ "repair_delay = 9\nRepair_delay = 9", "line 2: Repair_delay: unknown" },
		{ "client = [\"auto\", \"module\"]", "line 1: client: must be" },
		{ "client = \"auto\n", "line 1: the closing \" is missing" },
		{ "client = [auto\n", "line 1: the closing ] is missing" },
		{ "clvmd {\nrepair_delay = 90\n", "line 1: the closing } is missing" },
		{ "preferred_pv_tag = \"site a\"", "line 1: preferred_pv_tag: must be one" },
		{ "preferred_pv_tag = [\"a\", \"b\"]", "line 1: preferred_pv_tag: must be one" },
		{ "}\nrepair_delay = 90\n", "line 1: a key is missing" },
	};
	struct cm_errmsg err;
	struct conf conf;

	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++) {
		OK(read_bytes(bad[i][0], strlen(bad[i][0]), &conf, &err) &&
		   strstr(err.text, bad[i][1]), "%s", bad[i][1]);
		IS_U64(conf.repair_delay_s, CONF_REPAIR_DELAY_S, "nothing is applied");
	}
	OK(read_bytes("\xff\xfe#\0", 4, &conf, &err) && strstr(err.text, "UTF-16"), "UTF-16");
}

int main(void)
{
	test_accepted();
	test_refused();
	return tap_done();
}
