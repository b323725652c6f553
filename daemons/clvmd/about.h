/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * about.h - what a clvmd tells the others about its node, so that `cmirrorctl doctor` on any of
 * them can compare all. Words key=value with a blank between them; a reader passes over keys that
 * it does not know:
 *
 *	release		of this clvmd
 *	machine		a hash of the machine id, which is not to be shown; left out without one
 *	and those of conf_words(), as the file was at the start; left out when it is no good
 */
#ifndef CM_CLVMD_ABOUT_H
#define CM_CLVMD_ABOUT_H

#include "daemons/clvmd/common/cvw.h"

/* Reads both files. */
void about_make(const char *conf_path, const char *machine_id_path, char about[CVW_TEXT_BYTES]);

#endif
