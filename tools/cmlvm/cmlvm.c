/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm - the LVM commands that know clustered mirrors, one program under several names.
 *
 * The commands of the table below are links to it; `cmlvm COMMAND ARGS` is the same.
 * Any other name goes to stock lvm as it is, unless cmlvm_guard.h refuses it.
 */
#include <stdio.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_output.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_streams.h"
#include "tools/cmlvm/commands/cmlvm_firstleg.h"
#include "tools/cmlvm/commands/cmlvm_lvchange.h"
#include "tools/cmlvm/commands/cmlvm_lvconvert.h"
#include "tools/cmlvm/commands/cmlvm_lvcreate.h"
#include "tools/cmlvm/commands/cmlvm_lvremove.h"
#include "tools/cmlvm/commands/cmlvm_lvrename.h"
#include "tools/cmlvm/commands/cmlvm_pvmove.h"
#include "tools/cmlvm/commands/cmlvm_resize.h"
#include "tools/cmlvm/commands/cmlvm_vgcfgrestore.h"
#include "tools/cmlvm/commands/cmlvm_vgchange.h"
#include "tools/cmlvm/commands/cmlvm_vgreduce.h"
#include "tools/cmlvm/commands/cmlvm_vgremove.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_healing.h"

/* In a child, because the lock proxy can refuse it only by a signal. */
static int cmd_vgck(int argc, char **argv)
{
	return stock_spawn(&(struct args){ argv, (size_t)argc });
}

static const struct command {
	const char *name;
	int (*run)(int argc, char **argv);
} commands[] = {
	{ "firstleg", cmd_firstleg },
	{ "lvchange", cmd_lvchange },
	{ "lvconvert", cmd_lvconvert },
	{ "lvcreate", cmd_lvcreate },
	{ "lvextend", cmd_resize },
	{ "lvreduce", cmd_resize },
	{ "lvremove", cmd_lvremove },
	{ "lvrename", cmd_lvrename },
	{ "lvresize", cmd_resize },
	{ "pvmove", cmd_pvmove },
	{ "vgcfgrestore", cmd_vgcfgrestore },
	{ "vgchange", cmd_vgchange },
	{ "vgck", cmd_vgck },
	{ "vgreduce", cmd_vgreduce },
	{ "vgremove", cmd_vgremove },
};

static void usage_print(FILE *out)
{
	fputs("usage: cmlvm COMMAND ARGUMENTS, or COMMAND ARGUMENTS by a link of that name\n"
	      "  lvcreate lvremove lvchange vgchange lvextend lvreduce lvresize lvconvert "
	      "lvrename\n  vgreduce vgremove vgcfgrestore vgck vgextend vgimport\n"
	      "  pvchange pvck pvcreate pvmove pvremove vgcreate vgimportclone vgsplit\n"
	      "cmlvm firstleg VG/LV PV makes the leg on PV the source of later copies.\n"
	      "What does not concern a clustered mirror, and any other command, is run by "
	      "plain LVM.\n"
	      "  -h, --help       this text\n"
	      "  -V, --version    the version\n"
	      "See cmlvm(8) and cmirror(7).\n",
	      out);
}

/* `cmlvm WORD`: is it about cmlvm itself? Then its exit code, else -1. */
static int own_word(const char *word)
{
	if (!word) {
		usage_print(stderr);
		return STOCK_INVALID;
	}
	if (!strcmp(word, "-h") || !strcmp(word, "--help")) {
		usage_print(stdout);
		return STOCK_OK;
	}
	if (!strcmp(word, "-V") || !strcmp(word, "--version")) {
		puts("cmlvm " CM_VERSION ", LVM commands for clustered mirrors");
		return STOCK_OK;
	}
	if (*word != '-')
		return -1;
	fprintf(stderr, "cmlvm: unknown option: %s\n", word);
	usage_print(stderr);
	return STOCK_INVALID;
}

int main(int argc, char **argv)
{
	int code;

	if (argc < 1)
		return STOCK_INVALID;
	lvm_plain_set_inherited();
	streams_adopt();
	if (argc > 1 && !strcmp(argv[0], LVM_PLAIN_NAME))
		return stock_exec_plain(argv);
	if (!strcmp(basename(argv[0]), "cmlvm")) {
		code = own_word(argv[1]);
		if (code >= 0)
			return code;
		argc--;
		argv++;
	}
	/* `lvm lvcreate` is another way to say lvcreate. */
	if (argc > 1 && !strcmp(basename(argv[0]), "lvm")) {
		argc--;
		argv++;
	}
	argv[0] = basename(argv[0]);
	healing_yield(argc, argv);
	/* pvmove asks the guard only about what it leaves to stock lvm. */
	if (strcmp(argv[0], "pvmove") != 0 && guard_refuses(argc, argv))
		return STOCK_FAILED;
	code = hand_over_run(argc, argv);
	if (code >= 0)
		return code;
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (strcmp(argv[0], commands[i].name) != 0)
			continue;
		code = commands[i].run(argc, argv);
		output_end(code);
		stock_close();
		return code;
	}
	return stock_exec(argv);
}
