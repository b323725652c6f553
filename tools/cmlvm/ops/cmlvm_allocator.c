/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_allocator.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define TIMEOUT_S 120
#define AREA_PREFIX "Allocating parallel area "
#define NO_DEVICES "global/activation=0"
#define DEBUG_LOG "log/debug_classes=[\"allocation\"] log/debug_output_fields=[\"message\"]"

/* "1 on /dev/sdb start PE 0 length 25." */
static bool area_parse(const char *line, struct allocated_area *area)
{
	const char *end = strchrnul(line, '\n'), *start, *length;
	char *pv;

	area->index = (unsigned int)strtoul(line, &pv, 10);
	if (pv == line || strncmp(pv, " on ", 4) != 0)
		return false;
	pv += 4;
	start = strstr(pv, " start PE ");
	length = start ? strstr(start, " length ") : NULL;
	if (!length || length > end || (size_t)(start - pv) >= sizeof(area->pv))
		return false;
	(void)snprintf(area->pv, sizeof(area->pv), "%.*s", (int)(start - pv), pv);
	area->extent_count = strtoull(length + strlen(" length "), NULL, 10);
	return area->extent_count > 0;
}

void allocator_log_parse(const char *text, struct allocation *result)
{
	size_t room = 0;

	for (const char *at = text; (at = strstr(at, AREA_PREFIX)) != NULL; at++)
		room++;
	*result = (struct allocation){ cmlvm_alloc(room, sizeof(*result->area)), 0 };
	for (const char *at = text; (at = strstr(at, AREA_PREFIX)) != NULL; at++)
		result->count += area_parse(at + strlen(AREA_PREFIX), &result->area[result->count]);
}

/* The answer is advice: clvmd allocates on the chosen PVs later, under the VG lock. */
static void words_build(const struct args *command, const struct opts *opts, const char *config,
			struct args *words)
{
	args_add(words, command->word[0]);
	args_add(words, "--test");
	args_add(words, "--yes");
	args_add(words, "--lockopt=skiplv,skipvg,skipgl");
	settings_emit(opts, config, words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, words);
	for (size_t i = 1; i < command->count; i++)
		args_add(words, command->word[i]);
}

static FILE *partial_log;

static void partial_log_add(int level, const char *text)
{
	(void)level;
	(void)fprintf(partial_log, "%s\n", text);
}

/* With PVs missing, the test has to run in this process. */
static void partial_try(const struct args *command, const struct opts *opts, const char *config,
			struct allocation *result)
{
	struct args words = ARGS_EMPTY;
	char *log = NULL;
	size_t size;
	int code;

	partial_log = open_memstream(&log, &size);
	if (!partial_log)
		return;
	words_build(command, opts, config, &words);
	stock_observe(partial_log_add);
	code = metadata_run(&words, opts, NULL, NULL);
	stock_observe(NULL);
	if (!fclose(partial_log) && code == STOCK_OK)
		allocator_log_parse(log, result);
	free(log);
	args_free(&words);
}

bool allocator_try(const struct args *command, const struct opts *opts, const char *config,
		   struct allocation *result)
{
	struct args words = ARGS_EMPTY, settings = ARGS_EMPTY;
	struct cm_errmsg err;
	char *log = NULL;

	*result = (struct allocation){ NULL, 0 };
	args_addf(&settings, "%s " NO_DEVICES " " DEBUG_LOG, config);
	args_add(&words, "lvm");
	words_build(command, opts, settings.word[0], &words);
	args_add(&words, "-vvvv");
	if (!lvm_cmd_run_at(lvm_plain_path(), words.word, TIMEOUT_S, &log, &err))
		allocator_log_parse(log, result);
	else
		partial_try(command, opts, settings.word[0], result);
	free(log);
	args_free(&settings);
	args_free(&words);
	return result->count > 0;
}

bool allocator_explain(const struct args *command, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	words_build(command, opts, NO_DEVICES, &words);
	code = metadata_run(&words, opts, NULL, NULL);
	args_free(&words);
	if (stock_messages_hold("nsufficient"))
		return false;
	if (code == STOCK_OK)
		(void)fputs("  LVM did not report where it would allocate. Retry, and check its "
			    "version with cmirrorctl doctor.\n", stderr);
	stock_messages_print(STOCK_SHOW_ERRORS);
	return true;
}
