/* SPDX-License-Identifier: GPL-2.0-only */
/* release.h - which releases can share a cluster with this one. debian/old-release.sh agrees. */
#ifndef CM_BASE_RELEASE_H
#define CM_BASE_RELEASE_H

#define CM_OLDEST_RELEASE "0.4.0"

#endif
