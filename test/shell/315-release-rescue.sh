#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Rescue reads what the first release has left on each array in a power cut.
# long
# release 47986ff
# subjects: releases repair
# rig: bare --nodes 1 --size 128M --module all
. "$RIG_SRC/test/shell/lib/release-rescue.sh"
