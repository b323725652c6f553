#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Rescue reads what the fifth release has left on each array in a power cut.
# long
# release 21715ae8
# subjects: releases repair
# rig: bare --nodes 1 --size 128M --module all
. "$RIG_SRC/test/shell/lib/release-rescue.sh"
