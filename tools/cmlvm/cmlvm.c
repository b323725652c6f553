/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm - the LVM commands that know clustered mirrors, one program under several names.
 *
 * The commands of cmlvm_commands.h are links to it; `cmlvm COMMAND ARGS` is the same.
 * Any other name goes to stock lvm as it is, unless cmlvm_guard.h refuses it.
 */
#include <stdio.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_plain.h"
#include "lib/metadata/transaction.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_output.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_streams.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"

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
	signals_init();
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
	if (argc > 1 && !strcmp(basename(argv[0]), "lvm"))
		argv++;
	argv[0] = basename(argv[0]);
	code = command_dispatch(argv);
	transaction_notify();
	output_end(code);
	stock_messages_free();
	return code;
}
