/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dlm_members.h - whether the kernel could lose a lock request now. It reads only sysfs and
 * configfs, so it never waits for the DLM. doc/internals/cluster.md describes the hazard.
 */
#ifndef CM_CLUSTER_DLM_MEMBERS_H
#define CM_CLUSTER_DLM_MEMBERS_H

/* Does @lockspace still run with a member whose connection is closed? @sys: "/sys/kernel". */
bool dlm_runs_with_closed_member(const char *sys, const char *lockspace);

#endif
