/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_text.h - the metadata of VG "v": a mirror "a" with three legs and a log, on four PVs. */
#ifndef CM_VG_TEXT_H
#define CM_VG_TEXT_H

#define TEXT_ID(c) "id=\"" c "00000-0000-0000-0000-0000-0000-000000\"\n"
#define TEXT_PV(nr, flags) "pv" #nr " {\n" TEXT_ID(#nr) "device=\"/pv" #nr "\"\n" \
	"status=[\"ALLOCATABLE\"]\nflags=[" flags "]\npe_start=2048\npe_count=10\n}\n"
#define TEXT_SUB(name, id, pv) name " {\n" TEXT_ID(id) "status=[\"READ\",\"WRITE\"] " \
	"segment_count=1 segment1 { start_extent=0 extent_count=2 type=\"striped\" " \
	"stripe_count=1 stripes=[\"pv" #pv "\",3] } }\n"
#define VG_TEXT(vg_tags, last_pv_flags) \
	"v {\n" TEXT_ID("V") "seqno=1 lock_type=\"dlm\" tags=[" vg_tags "]\nextent_size=8192\n" \
	"physical_volumes {\n" TEXT_PV(0, "") TEXT_PV(1, "") TEXT_PV(2, "") \
	TEXT_PV(3, last_pv_flags) "}\nlogical_volumes {\n" \
	"a {\n" TEXT_ID("A") "status=[\"READ\",\"WRITE\",\"VISIBLE\"] tags=[\"x\",\"y\"] " \
	"segment_count=1 segment1 { start_extent=0 extent_count=2 type=\"mirror\" " \
	"mirror_count=3 mirror_log=\"a_mlog\" region_size=4096 " \
	"mirrors=[\"a_mimage_0\",0,\"a_mimage_1\",0,\"a_mimage_2\",0] } }\n" \
	TEXT_SUB("a_mimage_0", "B", 0) TEXT_SUB("a_mimage_1", "C", 1) \
	TEXT_SUB("a_mimage_2", "D", 2) TEXT_SUB("a_mlog", "E", 3) "} }\n"

#endif
