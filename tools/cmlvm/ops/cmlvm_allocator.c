/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_allocator.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define AREA_PREFIX "Allocating parallel area "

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

static FILE *debug_log;

static void debug_log_add(int level, const char *text)
{
	(void)level;
	(void)fprintf(debug_log, "%s\n", text);
}

/* The answer is advice: clvmd allocates on the chosen PVs later, under the VG lock. */
bool allocator_try(const char *vg, const struct args *command, const struct opts *opts,
		   struct allocation *result)
{
	ARGS_AUTO words = {};
	char *log = NULL;
	size_t size;
	int code;

	*result = (struct allocation){ NULL, 0 };
	debug_log = open_memstream(&log, &size);
	if (!debug_log)
		return false;
	args_add_list(&words, (const char *const *)command->word);
	args_add_all(&words, "--test", "--yes");
	settings_emit(opts, "global/activation=0", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	stock_observe(debug_log_add);
	code = metadata_run(vg, &words, opts);
	stock_observe(NULL);
	if (!fclose(debug_log) && code == STOCK_OK)
		allocator_log_parse(log, result);
	free(log);
	return result->count > 0;
}

bool allocator_lacks_room(void)
{
	return stock_messages_hold("nsufficient") || stock_messages_hold("Not enough") ||
	       stock_messages_hold("No specified PVs have space");
}

bool allocator_explain(void)
{
	if (stock_messages_hold("nsufficient"))
		return false;
	if (stock_messages_hold(" created."))
		(void)fputs("  LVM did not report where it would allocate. Retry, and check its "
			    "version with cmirrorctl doctor.\n", stderr);
	stock_messages_print(STOCK_SHOW_ERRORS);
	return true;
}
