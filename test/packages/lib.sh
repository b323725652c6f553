# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the scripts here, which in-root runs. Sourced first.
set -u
[ -d /mnt/debs ] || { echo "Bail out! only for test/packages/in-root"; exit 1; }
. /mnt/src/test/lib/tap.sh

deb() { echo /mnt/debs/"$1"_*.deb; }
state() { dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null; }
fails() { ! "$@"; }
