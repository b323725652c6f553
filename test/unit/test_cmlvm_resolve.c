/* SPDX-License-Identifier: GPL-2.0-only */
/* The spellings of LVM's arguments, and the region size of large mirrors. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/edit/log_size.h"
#include "test/lib/tap.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"

#define TIB_SECT (1ULL << 31)

static void test_names(void)
{
	static const char *const good[] = {
		"v-g/l", "v-g//l", "/dev/v-g/l", "//dev//mapper//v--g-l", "l",
	};
	static const char *const bad[] = {
		"", "/", "v/", "/v/l", "v/l/x", "/dev/v", "/dev/mapper/v", "/dev/mapper/v-l-real",
		"@set=v/l",
	};
	struct lv_path path;

	CM_ASSERT(!setenv("LVM_VG_NAME", "/dev/mapper/v--g", 1));
	for (size_t i = 0; i < CM_ARRAY_COUNT(good); i++)
		OK(resolve_lv(good[i], NULL, &path) && !strcmp(path.vg, "v-g") &&
		   !strcmp(path.lv, "l"), "%s is v-g/l", good[i]);
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		OK(!resolve_lv(bad[i], NULL, &path), "'%s' is no LV", bad[i]);
	OK(!resolve_lv("v/l", "other", &path), "an LV of another VG");
	OK(!resolve_vg("/dev/mapper/v-l", path.vg), "an LV is no VG");
}

static void test_pvs(void)
{
	struct args words = {};

	CM_ASSERT(!chdir("/dev"));
	OK(resolve_pv_matches("./null:0-9", "/dev/null", ""), "a relative path with a range");
	OK(!resolve_pv_matches("zero", "/dev/null", ""), "another device");
	OK(resolve_pv_matches("@a:b", "/dev/null", "x,a:b"), "a tag with a colon");
	OK(!resolve_pv_matches("@", "/dev/null", "x"), "an empty tag, and a PV with a tag");
	OK(!resolve_pv_matches("@", "/dev/null", ""), "an empty tag, and a PV without one");
	resolve_pv_forward("null:3", &words);
	IS_STR(words.word[0], "/dev/null:3", "a path becomes absolute");
	resolve_pv_forward("/pci\\:0:1+2", &words);
	IS_STR(words.word[1], "/pci\\:0:1+2", "an escaped colon stays escaped");
	resolve_config_forward("a {\n\tb = '#' # comment\n}", &words);
	IS_STR(words.word[2], "a { b=\"#\" } ", "--config becomes one line");
	args_free(&words);
}

static void test_sizes(void)
{
	static const struct {
		const char *word;
		uint64_t bytes; /* 1: rejected */
	} sizes[] = {
		{ "2", 2 << 20 }, { "+.5G", 1 << 29 }, { "4KiB", 4096 }, { "8s", 4096 },
		{ "1e3k", 1024000 }, { "1e", 1ULL << 60 }, { "1000b", 1 }, { "16e", 1 }, { "", 1 },
		{ "+-1", 1 }, { "inf", 1 }, { "1x", 1 },
	};
	uint64_t bytes;

	for (size_t i = 0; i < CM_ARRAY_COUNT(sizes); i++)
		IS_U64(resolve_size(sizes[i].word, 'm', &bytes) ? bytes : 1, sizes[i].bytes,
		       "size '%s'", sizes[i].word);
	IS_U64(log_size_region(8 * TIB_SECT, 4096), 4096, "8 TiB keep the default regions");
	IS_U64(log_size_region(64 * TIB_SECT, 4096), 32768, "64 TiB get 16 MiB");
	IS_U64(log_size_region_within(4 * TIB_SECT, 4096, 8192), 16384, "4 TiB, a log of 4 MiB");
	IS_U64(log_size_region_within(8192, 4096, 128), 0, "a log of 64 KiB never fits");
}

static void test_extents(void)
{
	static const struct {
		char *option;
		uint64_t extents;	/* of 4 MiB */
	} cases[] = {
		{ "-L8", 2 }, { "-L8.1m", 3 }, { "-L+1g", 256 }, { "-L-8", 0 }, { "-L8x", 0 },
		{ "-l7", 7 }, { "-l+7", 7 }, { "-l-7", 0 }, { "-l50%FREE", 0 }, { "-y", 0 },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct opts opts;

		opts_parse(opt_defs_of("lvresize"), (char *[]){ "lvresize", cases[i].option, NULL },
			   &opts);
		IS_U64(resolve_extents(&opts, 4 << 20), cases[i].extents, "%s", cases[i].option);
		opts_free(&opts);
	}
}

int main(void)
{
	test_names();
	test_pvs();
	test_sizes();
	test_extents();
	return tap_done();
}
