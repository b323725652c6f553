/* SPDX-License-Identifier: GPL-2.0-only */
/* /etc/ocfs2/cluster.conf and /etc/default/o2cb. The input serves as both. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "lib/daemon/o2cb_conf.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_text(data, size);
	FILE *file = fmemopen(text, size, "r");
	struct o2cb_conf conf;
	struct cm_errmsg err;

	if (file && !o2cb_conf_parse(file, file, "n1", &conf, &err))
		CM_ASSERT(conf.self < HB_NODES && conf.nodes & hb_bit(conf.self) &&
			  conf.threshold >= HB_THRESHOLD_MIN && !strchr(conf.cluster, '/'));
	if (file)
		fclose(file);
	free(text);
	return 0;
}
