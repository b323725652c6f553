/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_allocator.h"

#include <stdio.h>
#include <stdlib.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

static struct allocation found;

static void area_add(int, const char *message)
{
	struct lvm_allocation area;

	if (!lvm_said_allocation(message, &area))
		return;
	found.area = reallocarray(found.area, found.count + 1, sizeof(area));
	CM_ASSERT(found.area);
	found.area[found.count++] = area;
}

/* The answer is advice: clvmd allocates on the chosen PVs later, under the VG lock. */
bool allocator_try(const char *vg, const struct args *command, const struct opts *opts,
		   struct allocation *result)
{
	ARGS_AUTO words = {};
	int code;

	found = (struct allocation){};
	args_add_list(&words, (const char *const *)command->word);
	args_add_all(&words, "--test", "--yes");
	settings_emit(opts, "global/activation=0", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	stock_observe(area_add);
	code = metadata_run(vg, &words, opts);
	stock_observe(NULL);
	if (code != STOCK_OK) {
		free(found.area);
		found = (struct allocation){};
	}
	*result = found;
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
