/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cvw.h - messages between the clvmd of a cluster: layout, encode, decode.
 *
 * Group `clvmd`, ordered multicast. Little endian, no padding. Header, CVW_HDR_BYTES:
 *
 *	0 u32 magic "cMcv"   4 u8 version   5 u8 type   6 u16 zero   8 u64 operation (0 = none)
 *
 * The body of each type is the members named at its line, in this order; a string is a u16 length
 *and bytes without a NUL. HELLO is decoded whatever the version in the header, so that two nodes
 *can tell each other what they speak.
 *
 * A HELLO whose header says CVW_HELLO_ABOUT or more goes on with a text about its sender: words
 * key=value, of which the first is its release. What is no such text is passed over.
 *
 * Pure: no I/O, no allocation. Any thread.
 */
#ifndef CM_CLVMD_CVW_H
#define CM_CLVMD_CVW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"

#define CVW_MAGIC	0x76634D63u	/* bytes "cMcv" */
#ifndef CVW_VERSION	/* given only to build the daemon of another release for a test */
#define CVW_VERSION	1u	/* in the header; 0.4.0 requires it as the minimum of a HELLO too */
#define CVW_PROTOCOL	5u	/* the only one that this daemon speaks */
#endif
#define CVW_HELLO_ABOUT	2u
#define CVW_HDR_BYTES	16u
#define CVW_MSG_MAX	1024u
#define CVW_NAME_BYTES	128u		/* VG or LV name with its NUL */
#define CVW_DM_UUID_BYTES 69u		/* "LVM-", 32 of the VG, 32 of the LV, NUL */
#define CVW_TEXT_BYTES	480u
#define CVW_KIND_BYTES	32u
#define CVW_ACTION_BYTES (CVW_TEXT_BYTES - CVW_KIND_BYTES)

enum cvw_type {
	CVW_HELLO = 1,	/* u16 proto_min, u16 proto_max, text or not: first in every view */
	CVW_OP,		/* u32 target, u8 verb, u8 flags, u32 timeout_s, vg, lv, dm_uuid: prepare */
	CVW_READY,	/* i32 code, text: prepared, or cannot */
	CVW_GO,		/* do it */
	CVW_DONE,	/* i32 code, text: did it, or could not */
	CVW_UNDO,	/* take it back */
	CVW_UNDONE,	/* i32 code, text */
	CVW_END,	/* the operation is over, as it now is */
	CVW_ACTIVE,	/* u8 flags, vg, lv, dm_uuid: what is (not) active at the sender */
	CVW_RESUME,	/* u8 flags, u64 seqno: of a CHANGE, behind GO: run what the metadata say */
	CVW_REQUEST,	/* text: what every node is to do (host_request.h) */
	CVW_REPLY,	/* i32 code, text: its result on the sender */
	CVW_FREEZE,	/* u32 target: of a CHANGE, before GO; that node sends READY again */
	CVW_TYPE_END
};

enum cvw_verb { CVW_ACTIVATE = 1, CVW_DEACTIVATE, CVW_REFRESH, CVW_INITLOG, CVW_CHANGE,
		CVW_VERB_END };

/* OP ACTIVATE: obey what rules automatic activation. OP CHANGE: an automatic repair */
#define CVW_F_AUTO	1u
#define CVW_F_ALL	2u	/* OP: all nodes take part. ACTIVE: joiners shall activate it too */
/* OP INITLOG, RESUME: regions are in sync from the start (RESUME: of a core log) */
#define CVW_F_SYNC	4u
#define CVW_F_ON	8u	/* ACTIVE: is active */
/* OP ACTIVATE: the command's mode replaces that of lvm.conf. */
#define CVW_F_DEGRADED	4u
#define CVW_F_COMPLETE	8u
#define CVW_F_REFORMAT	8u	/* OP CHANGE from release 0.4.0: to the other log format */
#define CVW_F_EMPTY	8u	/* OP INITLOG: the mirror is new, and holds no data */
#define CVW_F_KNOWN	15u

struct cvw_msg {
	uint8_t type;			/* enum cvw_type */
	uint64_t op;			/* 0 for HELLO and ACTIVE, else never 0 */
	uint16_t proto_min, proto_max;	/* HELLO */
	uint32_t target;		/* OP, FREEZE: node id; OP: 0 = all */
	uint8_t verb;			/* OP: enum cvw_verb */
	uint8_t flags;			/* OP, ACTIVE, RESUME */
	uint32_t timeout_s;		/* OP: 1..3600 */
	int32_t code;			/* READY, DONE, UNDONE: 0 or negative */
	uint64_t seqno;			/* RESUME: of the metadata; 0 = not known */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES];	/* OP, ACTIVE */
	char dm_uuid[CVW_DM_UUID_BYTES];
	char text[CVW_TEXT_BYTES];	/* one line, cut when longer */
};

/* Encode into @buf (CVW_MSG_MAX bytes); returns the length. Fields out of range are our own
 * mistake: asserted. */
size_t cvw_encode(const struct cvw_msg *msg, uint8_t *buf);

/*
 * Decode @len_bytes at @buf; @msg is written only on success; fields its type does not have are
 * zero. Returns 0, or a code of base/err.h: CM_E_WIRE_SHORT, _MAGIC, _VERSION, _TYPE, _LEN (bytes
 * left over), _FIELD (a value out of its range, a string that is empty, too long or holds a control
 * character).
 */
int cvw_decode(const uint8_t *buf, size_t len_bytes, struct cvw_msg *msg) CM_MUST_CHECK;

/* Returns < 0 if the sender of @hello is too old for this daemon, > 0 if too new, and else 0. */
int cvw_hello_compare(const struct cvw_msg *hello);

/* "LVM-" and 64 letters, digits, '#', '!'? */
bool cvw_dm_uuid_is_valid(const char *dm_uuid);

const char *cvw_type_name(uint8_t type);
const char *cvw_verb_name(uint8_t verb);

#endif
