/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm.cmirror - makes `lvm COMMAND` the same as COMMAND. Under the name lvm.plain it is plain LVM.
 *
 * Where it replaces /sbin/lvm, lvm2's links such as lvs lead here too. It therefore links to the C
 * library only, and opens nothing before it passes a command on.
 */
#include <string.h>

#include "lib/lvm/lvm_plain.h"
#include "tools/lvm/dispatch.h"

int main(int argc, char **argv)
{
	char **command = argv;
	const char *name;

	if (argc < 1)
		return 3;
	name = basename(argv[0]);
	if (!strcmp(name, "lvm.plain") || !strcmp(name, "lvm.cmirror"))
		argv[0] = (char *)"lvm"; /* LVM would take the name for a command */
	if (!strcmp(name, "lvm.plain") || lvm_plain_is_inherited())
		dispatch_plain(argv);
	if (!strcmp(basename(argv[0]), "lvm"))
		command++;
	if (*command && dispatch_is_for_cmlvm(command))
		dispatch_cmlvm(command);
	dispatch_plain(argv);
}
