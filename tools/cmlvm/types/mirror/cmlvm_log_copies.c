/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_log_copies.h"

#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"

enum log_copies log_copies_asked(const struct opts *opts)
{
	const char *type = opts_value(opts, "mirrorlog");

	if (type && !strcmp(type, "mirrored"))
		return LOG_COPIES_NEEDED;
	return type || opts_has(opts, "corelog") ? LOG_COPIES_NONE : LOG_COPIES_WANTED;
}

int log_copies_obstacle(enum log_copies copies, const struct opts *opts, const char *reason)
{
	if (copies == LOG_COPIES_NEEDED) {
		(void)fprintf(stderr, "  --mirrorlog mirrored: %s.\n", reason);
		return STOCK_FAILED;
	}
	if (!opts_has(opts, "quiet"))
		(void)fprintf(stderr, "  WARNING: The log is not mirrored: %s.\n", reason);
	return STOCK_OK;
}

int log_copies_check(enum log_copies *copies, const struct opts *opts)
{
	enum log_copies asked = *copies;

	*copies = LOG_COPIES_NONE;
	/* With this setting, the administrator has chosen a single log as the default. */
	if (asked == LOG_COPIES_NONE ||
	    (asked == LOG_COPIES_WANTED && settings_bool(SEPARATE_LOG, false)))
		return STOCK_OK;
	if (!clvmd_is_running())
		return log_copies_obstacle(asked, opts, "clvmd does not run");
	*copies = asked;
	return STOCK_OK;
}

/*
 * Copies on other PVs would fail independently of the legs. A split of the storage link could then
 * leave the current leg in one site and the current log in the other, and stop both.
 */
void log_copies_warn_not_separate(const struct vg_lv *lv)
{
	if (settings_bool(SEPARATE_LOG, false))
		(void)fprintf(stderr, "  WARNING: The mirrored log of %s/%s has its copies on the "
			      "legs' PVs, despite " SEPARATE_LOG ". For a separate log, use "
			      "--mirrorlog disk.\n", lv->vg, lv->lv);
}
