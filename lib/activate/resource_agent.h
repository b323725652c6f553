/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * resource_agent.h - what this node knows of the VGs that a cluster manager runs.
 *
 * The agent LVM-activate takes any device with the name of its VG or LV for a started resource. It
 * also stops the VG's lockspace with the last LV. cmlvm notes the commands of an agent in /run.
 */
#ifndef CM_ACTIVATE_RESOURCE_AGENT_H
#define CM_ACTIVATE_RESOURCE_AGENT_H

/* Has an agent started this process? */
bool resource_agent_is_caller(void);

enum agent_step {
	AGENT_USES_VG,
	AGENT_TAKES_VG,		/* activates the whole VG exclusively */
	AGENT_RELEASES_VG,	/* deactivates or shares the whole VG */
};

void resource_agent_note(const char *vg, enum agent_step step);

/* Has an agent used @vg since the boot, or is Pacemaker running or configured here? */
bool resource_agent_may_manage(const char *vg);
/* Does an agent run all of @vg exclusively on this node? Then no other node may have a device. */
bool resource_agent_holds(const char *vg);

#endif
