/* SPDX-License-Identifier: GPL-2.0-only */
/* A command line of lvcreate and its like: which command, then words with NULs between. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_opts.h"

#define WORDS_MAX	64

static const char *const defs[] = {
	"lvcreate", "lvchange", "vgchange", "lvremove",
	"lvextend", "lvreduce", "lvresize", "lvconvert",
};

/* What we hand on means the same to who parses it. */
static void again(const struct opt_def *def, const struct opts *opts)
{
	struct args args = { 0 };
	struct opts got;
	size_t i;

	args_add(&args, "lvm");
	opts_emit_without(opts, "", &args);
	opts_parse(def, args.word, &got);
	CM_ASSERT(!got.is_malformed);
	CM_ASSERT(got.given_count == opts->given_count && !got.positional_count);
	for (i = 0; i < got.given_count; i++) {
		const char *a = got.given[i].value, *b = opts->given[i].value;

		CM_ASSERT(!strcmp(got.given[i].name, opts->given[i].name));
		CM_ASSERT(!a == !b && (!a || !strcmp(a, b)));
	}
	opts_free(&got);
	args_free(&args);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *argv[WORDS_MAX + 1] = { (char *)"lvm" }, *text = fuzz_text(data, size);
	const struct opt_def *def = opt_defs_of(defs[size ? *data % CM_ARRAY_COUNT(defs) : 0]);
	enum opt_activation activation;
	struct opts opts;
	size_t at = 1;
	int argc = 1;

	for (; at < size && argc < WORDS_MAX; at += strlen(text + at) + 1)
		argv[argc++] = text + at;
	opts_parse(def, argv, &opts);
	if (!opts.is_malformed) {
		again(def, &opts);
		if (opts_has(&opts, "activate") &&
		    !opts_activation(opts_value(&opts, "activate"), &activation))
			CM_ASSERT(activation <= OPT_ACT_OFF_LOCAL);
	}
	opts_free(&opts);
	free(text);
	return 0;
}
