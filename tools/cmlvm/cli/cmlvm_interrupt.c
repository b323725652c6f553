/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_interrupt.h"

#include <signal.h>
#include <stddef.h>

static volatile sig_atomic_t is_interrupted;

static void interrupt_note(int)
{
	is_interrupted = 1;
}

/* Unlike SIG_IGN, a handler does not pass on to other programs. */
static void pipe_note(int)
{
}

void signals_init(void)
{
	struct sigaction action = { .sa_handler = pipe_note, .sa_flags = SA_RESTART };

	sigaction(SIGPIPE, &action, NULL);
	signal(SIGCHLD, SIG_DFL);
}

void interrupts_defer(void)
{
	struct sigaction action = { .sa_handler = interrupt_note, .sa_flags = SA_RESTART };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	/* ^C ends the `tee` behind us, too: what we say then is lost, and no reason to stop. */
	action.sa_handler = SIG_IGN;
	sigaction(SIGPIPE, &action, NULL);
}

bool interrupts_seen(void)
{
	return is_interrupted;
}
