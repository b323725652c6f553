/* SPDX-License-Identifier: GPL-2.0-only */
/* The version adapter, and the option tables, against the LVM that is installed. */
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_version.h"
#include "test/lib/tap.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

static void test_versions(void)
{
	static const struct {
		const char *text;
		bool is_tested, fs_check, suffix, log;
	} cases[] = {
		{ "2.02.188(2) (2021-05-07)", false, false, false, false },
		{ "     2.03.16(2) (2022-05-18)", true, false, false, true },
		{ "2.03.17", false, true, false, true },
		{ "2.03.31(2) (2025-02-27)", true, true, false, true },
		{ "2.03.35(2)", false, true, false, true },
		{ "2.03.36(2)-RHEL10", false, true, true, true },
		{ "2.03.40(2)-git", false, true, true, false },
		{ "2.04.00", false, true, true, false },
	};
	static const char *const invalid[] = { "", "2", "2.03", "2.03.", "2.-3.1", "2.03.1016" };

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		uint32_t version = lvm_version_parse(cases[i].text);

		OK(version != LVM_VERSION_UNKNOWN &&
		   lvm_version_is_tested(version) == cases[i].is_tested &&
		   lvm_version_has(version, LVM_FS_CHECK) == cases[i].fs_check &&
		   lvm_version_has(version, LVM_SUB_LV_SUFFIX) == cases[i].suffix &&
		   lvm_version_has(version, LVM_KNOWN_LOCKD_LOG) == cases[i].log,
		   "features of %s", cases[i].text);
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(invalid); i++)
		IS_INT(lvm_version_parse(invalid[i]), LVM_VERSION_UNKNOWN, "'%s'", invalid[i]);
}

static char *long_help(const char *command)
{
	char *const argv[] = { (char *)"lvm", (char *)command, (char *)"--longhelp", NULL };
	struct cm_errmsg err;
	char *text = NULL;

	CM_ASSERT(!lvm_cmd_run(argv, 60, &text, &err));
	return text;
}

static bool is_defined(const struct opt_def *def, const char *name)
{
	while (def->name && strcmp(def->name, name) != 0)
		def++;
	return def->name != NULL;
}

static void test_options(const char *command, const struct opt_def *defs)
{
	char *help = long_help(command), *rest = help;
	char *glossary = strstr(help, "Common variables for lvm");
	const char *missing = "";
	unsigned int count = 0;

	if (glossary)	/* it mentions options of other commands */
		*glossary = '\0';
	while (rest) {
		const char *word = strsep(&rest, " \t\n|,.()[]");

		if (strncmp(word, "--", 2) != 0 || !word[2])
			continue;
		count++;
		if (!is_defined(defs, word + 2))
			missing = word;
	}
	IS_STR(count ? missing : "no options in the help", "", "%s: all options known", command);
	free(help);
}

int main(void)
{
	char *help = long_help("lvreduce");

	IS_INT(lvm_has(LVM_FS_CHECK), strstr(help, "--fs ") != NULL, "--fs agrees with the help");
	free(help);
	OK(lvm_has(LVM_KNOWN_LOCKD_LOG), "the installed version is recognized");
	test_versions();
	test_options("lvchange", opt_defs_of("lvchange"));
	test_options("lvconvert", opt_defs_of("lvconvert"));
	test_options("lvcreate", opt_defs_of("lvcreate"));
	test_options("lvextend", opt_defs_of("lvextend"));
	test_options("lvreduce", opt_defs_of("lvreduce"));
	test_options("lvremove", opt_defs_of("lvremove"));
	test_options("lvrename", opt_defs_of("lvrename"));
	test_options("lvresize", opt_defs_of("lvresize"));
	test_options("vgcfgrestore", opt_defs_of("vgcfgrestore"));
	test_options("vgchange", opt_defs_of("vgchange"));
	test_options("vgreduce", opt_defs_of("vgreduce"));
	return tap_done();
}
