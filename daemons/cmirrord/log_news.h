/* SPDX-License-Identifier: GPL-2.0-only */
/* log_news.h - lets a poll leave out the logs whose status has not changed. */
#ifndef CM_CMIRRORD_LOG_NEWS_H
#define CM_CMIRRORD_LOG_NEWS_H

#include "lib/core/cmn.h"

struct log_news {
	uint64_t digest;
	uint64_t seen_ms;	/* when a poll first saw that status */
};

/* Has the status of @log changed since @since_ms, or does it ask clvmd for a refresh? */
bool log_has_news(struct log_news *news, const struct cml *log, uint64_t since_ms, uint64_t now_ms);

#endif
