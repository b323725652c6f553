#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# The programs of 402 with the target in place of dm-mirror. test_boundary and test_legs are about
# dm-mirror's passes and region hash, and test_target_* use the target in 402 already.
# subjects: latency module
KT_TYPE=cmirror KT_EXCEPT='^test_(boundary|legs|target_.*)$' \
	exec bash /src/test/shell/402-programs.sh
