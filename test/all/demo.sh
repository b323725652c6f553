#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The demo, which must not fall back to the path without the module, on both kinds of storage.
# shellcheck source=test/all/lib.sh
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
for storage in disks iscsi; do
	all_one "demo on $storage" "$top/scripts/demo" --client module --storage $storage
done
all_finish
