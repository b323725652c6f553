/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_agent.h - prepares the commands of a resource agent (lib/activate/resource_agent.h). */
#ifndef CMLVM_AGENT_H
#define CMLVM_AGENT_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/*
 * If an agent runs this command, notes its VGs, waits for the daemons, and ends the healing that
 * could fail it. Call it before the command, which may be plain LVM's.
 */
void agent_command_prepare(const struct opts *opts);

/*
 * For an agent's activation, deactivation or lock stop that concerns an LV of ours: starts clvmd
 * where it may run, and waits up to 70 s in all until it has joined the cluster, but not for
 * quorum. For any other command, these three do nothing or return false.
 */
void agent_clvmd_await(void);
/* After that call: does @rc of a request mean that clvmd was away, and is it back now? */
bool agent_may_repeat(int rc);
/* Was clvmd left stopped, because it runs no LV of the VG that the agent stops? */
bool agent_stop_is_idle(void);

#endif
