# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Recordings of what a kernel asks cmirrord (test/streams), on the rig's host side. Sourced.
streams=$RIG_DIR/streams
mkdir -p "$streams"

# streams_recorder: makes what a node has as /host/streams/record.so.
streams_recorder() {
	"${CC:-cc}" -shared -fPIC -fvisibility=hidden -O1 -D_GNU_SOURCE "-I$RIG_SRC" \
		"$RIG_SRC"/test/streams/record.c "$RIG_SRC"/lib/format/kabi*.c \
		"$RIG_SRC"/base/*.c -o "$streams/record.so"
}

# streams_look: can the simulated kernel ask the same? CM_STREAMS=DIR: they are kept there.
streams_look() {
	[ -z "${CM_STREAMS-}" ] || cp "$streams"/*.stream "$CM_STREAMS"
	make -s -C "$CM_TOP_BUILDDIR/test" sim/sim
	"$CM_TOP_BUILDDIR/test/sim/sim" --stream "$streams/*.stream"
}
