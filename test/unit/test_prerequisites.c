/* SPDX-License-Identifier: GPL-2.0-only */
/* test_prerequisites.c - the rules for dlm.conf, units and the DLM's connections. */
#include "lib/report/prerequisites.h"

#include <string.h>

#include "test/lib/tap.h"

static char said[4096];

static void say(void *ctx, enum finding_id id, const char *text, const char *advice)
{
	(void)ctx;
	(void)advice;
	(void)snprintf(said + strlen(said), sizeof(said) - strlen(said), "%s: %s;",
		       finding_kind(id), text);
}

static const struct finding_sink sink = { say, NULL };

/* @want is a part of what was said, or "" for nothing. */
static void expect(const char *want, const char *name)
{
	IS_STR(*want && strstr(said, want) ? want : said, want, "%s", name);
	*said = '\0';
}

static struct reply parsed(const char *text)
{
	FILE *file = fmemopen((char *)text, strlen(text), "r");
	struct reply devices = { .count = 0 };

	fence_devices_parse(file, &devices);
	(void)fclose(file);
	return devices;
}

#define DEVICE(name)		"device " name " sh password=secret\n"
#define CONNECT(name, node)	"connect " name " node=" #node " port=1\n"
#define BOTH			DEVICE("d") CONNECT("d", 2) CONNECT("d", 3)

static void test_devices(void)
{
	static const struct fence_target targets[] = { { 2, "n2" }, { 3, "n3" } };
	static const char *const cases[][3] = {
		{ "one agent for all", "log_debug=1\nfence_all sh a=b\n", "" },
		{ "a device", BOTH "# comment\nunfence d\n", "" },
		{ "two devices", DEVICE("d") CONNECT("d", 2) "\n" DEVICE("e") CONNECT("e", 3), "" },
		{ "no device", "# fence_all sh\n", "fencing-missing: " },
		{ "a missing agent", "fence_all /no/such\n", "/no/such is not installed" },
		{ "a dummy", "fence_all true\n", "stops no node" },
		{ "a forgotten node", DEVICE("d") CONNECT("d", 2), "is connected to n3;" },
		{ "indented lines", DEVICE("d") " " CONNECT("d", 2), "is connected to n2, n3;" },
		{ "a gap", DEVICE("d") "\n" CONNECT("d", 2), "is connected to n2, n3;" },
		{ "no gap", DEVICE("d") CONNECT("d", 2) DEVICE("e"), "from line 3 " },
		{ "an option in a section", BOTH "log_debug=1\n", "from line 4 " },
		{ "a misspelt device", DEVICE("d") CONNECT("e", 2), "from line 2 " },
		{ "both forms", BOTH "\nfence_all sh\n", "from line 5 " },
	};
	struct reply devices;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		devices = parsed(cases[i][1]);
		fence_devices_judge(&sink, &devices, targets, 2, false);
		expect(cases[i][2], cases[i][0]);
		reply_free(&devices);
	}
	devices = parsed(DEVICE("d") CONNECT("d", 2));
	fence_devices_judge(&sink, &devices, targets, 2, true);
	expect("", "Pacemaker fences a node without a device");
	reply_free(&devices);
}

static void test_helpers(void)
{
	struct reply usual = parsed("device d /x/fence_idrac password=y\n");
	struct reply own = parsed("device d /x/fence_ipmilan ipmitool_path=/opt/i\n");

	IS_STR(object_get(usual.object, "helper"), "ipmitool", "IPMI needs its tool");
	IS_STR(object_get(own.object, "helper"), "", "unless the line names one");
	reply_free(&usual);
	reply_free(&own);
}

static void test_named(void)
{
	OK(fence_devices_are_named("log_debug=1\n" BOTH), "a device is named");
	OK(fence_devices_are_named("fence_all dlm_stonith\n"), "and so is an agent for all nodes");
	OK(!fence_devices_are_named(NULL) && !fence_devices_are_named("") &&
	   !fence_devices_are_named("#" DEVICE("d")), "the default is not");
	OK(!fence_devices_are_named("device d\n") && !fence_devices_are_named("fence_all\n"),
	   "nor is a line without an agent");
}

static void test_boot(void)
{
	static const char *const ids[] = {
		"corosync.service", "dlm.service", "lvmlockd.service", "lvmlocks.service",
		"cmirrord.service", "clvmd.service",
	};
	static const char *const cases[][2] = {
		{ "111111", "" },
		{ "111011", "boot-incomplete: not enabled: lvmlocks.service;" },
		{ "101111", "boot-incomplete" }, { "011110", "boot-incomplete" },
		{ "000000", "boot-manual" }, { "001111", "boot-manual" },
		{ "100000", "boot-manual" }, { "011101", "boot-manual" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct boot_unit units[CM_ARRAY_COUNT(ids)];

		for (size_t u = 0; u < CM_ARRAY_COUNT(ids); u++)
			units[u] = (struct boot_unit){ ids[u], cases[i][0][u] == '1' };
		boot_judge(&sink, units, CM_ARRAY_COUNT(units));
		expect(cases[i][1], cases[i][0]);
	}
}

/* These addresses read the same in both byte orders. */
#define PEER		"10.0.0.10"
#define ROW(local, remote, state, retransmits) \
	"   1: 01000001:" local " " remote " " state " 00000000:00000000 01:00000019 0000000" \
	retransmits "     0        0 0 2\n"
#define OUT(state, retransmits) ROW("9C40", "0A00000A:5248", state, retransmits)

static void test_links(void)
{
	static const struct {
		const char *name, *table;
		enum dlm_link want;
	} cases[] = {
		{ "an outgoing one", "  sl  local_address\n" OUT("01", "0"), DLM_LINK_WORKS },
		{ "an incoming one", ROW("5248", "0A00000A:9C40", "01", "1"), DLM_LINK_WORKS },
		{ "another port", ROW("0016", "0A00000A:9C40", "01", "9"), DLM_LINK_NONE },
		{ "another node", ROW("5248", "0B00000B:9C40", "01", "9"), DLM_LINK_NONE },
		{ "a first attempt", OUT("02", "0"), DLM_LINK_NONE },
		{ "dropped attempts", OUT("02", "2"), DLM_LINK_STUCK },
		{ "one of two hangs", OUT("01", "7") OUT("01", "0"), DLM_LINK_STUCK },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_INT(dlm_link_state(cases[i].table, PEER, 21064), cases[i].want, "%s",
		       cases[i].name);
	IS_INT(dlm_link_state(ROW("5248", "FD0000FD000000000000000001000001:9C40", "01", "0"),
			      "fd00:fd::100:1", 21064), DLM_LINK_WORKS, "IPv6");
}

int main(void)
{
	test_devices();
	test_helpers();
	test_named();
	test_boot();
	test_links();
	return tap_done();
}
