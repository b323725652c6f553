#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# What I/O costs with the module: nothing for a hot write or a read in sync, one write of the log
# for a batch of new marks. Counted by the module and cmirrord, and outside: netlink messages by
# nlmon, cluster messages by corosync, writes of the log by its device.
# subjects: log module scale
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 32M -R 64k
wait_sync vg/data
on 2 'modprobe nlmon && ip link add nlmon0 type nlmon && ip link set nlmon0 up'
counted='n["marks"] - n["marks_hot"], n["mark_batches"], n["slot_writes"], n["module_news"]'
. "$RIG_SRC/test/shell/lib/counts.sh"
wait_for 60 "a quiet node 2" quiet

# 512 KiB and 1 MiB are one bio each, so that all its regions are marked at once, however busy the
# machine is.
expect "8 cold regions" "0 0 1, 8 1 1 0" "$(put 512k 20 1)"
hot_begin "$(put 64k 160 8)"
# One process, which ends long before the TICK that is due after 30 s of writing.
expect "1000 hot writes" "0 0 0, 0 0 0 0" "$(put 512 20480 1000)"
hot_end
wait_for 60 "a quiet node 2" quiet
expect "1000 reads in sync" "0 0 0, 0 0 0 0" "$(get 4k 0 1000)"
expect "16 cold regions" "0 0 1, 16 1 1 0" "$(put 1M 2 1)"
on 2 ip link del nlmon0
