#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 316-release-upgrade.sh with the second release.
# long
# release 7047565
# subjects: releases
# rig: bare --module 1,2 --disks 4
. "$RIG_SRC/test/shell/316-release-upgrade.sh"
