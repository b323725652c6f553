/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/log_news.h"

#include <string.h>

#include "base/hash.h"

static bool needs_attention(const struct cml_status *status)
{
	for (uint32_t i = 0; i < status->member_count; i++)
		if (status->member[i].needs_resume || status->member[i].leg_failed)
			return true;
	return status->state != CML_ST_ACTIVE || status->log_failed;
}

bool log_has_news(struct log_news *news, const struct cml *log, uint64_t since_ms, uint64_t now_ms)
{
	static struct cml_status status;	/* some KiB; one thread */
	static struct cml_legs_status legs;
	uint64_t digest;

	cml_status(log, &status);
	cml_legs_status(log, &legs);
	memset(&status.stats, 0, sizeof(status.stats));	/* these change with every write */
	status.mark_count = 0;
	digest = cm_digest64(cm_digest64(0, &status, sizeof(status)), &legs, sizeof(legs));
	if (digest != news->digest)
		*news = (struct log_news){ digest, now_ms };
	return news->seen_ms >= since_ms || needs_attention(&status);
}
