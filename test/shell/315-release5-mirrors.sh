#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 315-release-mirrors.sh with the fifth release.
# long
# release 21715ae8
# subjects: releases
# rig: bare --module 1,2 --disks 4
. "$RIG_SRC/test/shell/315-release-mirrors.sh"
