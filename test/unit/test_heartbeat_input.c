/* SPDX-License-Identifier: GPL-2.0-only */
/* What the heartbeat reads: regions, datagrams, the configuration, and sysfs. */
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buf.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/device/array_id.h"
#include "lib/report/collect/collect.h"
#include "test/lib/tap.h"

static uint32_t checksum(const uint8_t *buf)
{
	struct buf_rd rd;

	rd_init(&rd, buf, 4);
	return rd_u32(&rd);
}

/* The checksums pin version 1. They were computed from the description in heartbeat.h. */
static void test_formats(void)
{
	struct hb_header header = { 7, 512, 1, 3, "a" };
	struct hb_record record = { HB_MEMBER, true, 3, 62000, 4, 5, 6, 7, 8, true, 9, { 10, 11 } };
	struct hb_datagram datagram = { 1, 2, 3, 4, 5, 6, 7, 2, (const uint8_t *)"ab" };
	uint8_t buf[HB_DATAGRAM_MAX], sector[512] = { 5, [12] = 0xab, 0xe1, 0x37, 0x7f, 9 };
	struct hb_slot slot;
	size_t len = hb_datagram_encode(&datagram, buf);

	IS_U64(checksum(buf), 0xc7360c8c, "a datagram");
	IS_INT(hb_datagram_decode(buf, len - 1, &datagram), -EBADMSG, "a truncated one");
	for (int pass = 0; pass < 2; pass++) {
		hb_header_encode(&header, buf);
		OK(checksum(buf) == 0x58e7026a && !hb_header_decode(buf, &header), "a header");
		hb_record_encode(&record, buf);
		OK(checksum(buf) == 0x923ad464 && !hb_record_decode(buf, &record), "a record");
	}
	IS_INT(hb_header_decode(buf, &header), -ENODATA, "a record is no header");
	buf[511] ^= 1;
	IS_INT(hb_record_decode(buf, &record), -EBADMSG, "a damaged record");
	OK(!hb_slot_decode(sector, 512, &slot) && slot.sequence == 5 && slot.generation == 9,
	   "an o2hb slot");
	hb_slot_encode(&slot, 0, 0, buf, 512);
	OK(!memcmp(buf, sector, 512), "the daemon writes the same bytes");
	hb_slot_encode(&slot, 3, 0x1234, buf, 4096);
	OK(!hb_slot_decode(buf, 4096, &slot) && buf[8] == 3 && buf[24] == 0x34 && buf[25] == 0x12,
	   "with its node number and dead time");
	sector[0]++;
	IS_INT(hb_slot_decode(sector, 512, &slot), -EBADMSG, "a damaged one");
}

#define NODE(name, number, address, cluster) "node:\n\tname = " name "\n\tnumber = " number \
	"\n\tip_address = " address "\n\tip_port = 7777\n\tcluster = " cluster "\n\n"
#define N1 NODE("n1", "1", "192.0.2.1", "a")

static void conf_gives(const char *nodes, const char *defaults, const char *wanted)
{
	FILE *first = fmemopen((void *)nodes, strlen(nodes), "r");
	FILE *second = fmemopen((void *)defaults, strlen(defaults), "r");
	struct o2cb_conf conf;
	struct cm_errmsg text;

	if (!o2cb_conf_parse(first, second, "n1.example", &conf, &text))
		cm_err_set(&text, "%s: %u of %x, threshold %u", conf.cluster, conf.self, conf.nodes,
			   conf.threshold);
	OK(strstr(text.text, wanted), "%s", text.text);
	fclose(first);
	fclose(second);
}

static void test_configuration(void)
{
	conf_gives("cluster:\n\tname = a\n\n" N1 NODE("n", "31", "192.0.2.2", "a"), "",
		   "a: 1 of 80000002, threshold 31");
	conf_gives(N1 NODE("n1", "0", "192.0.2.1", "b"),
		   "O2CB_BOOTCLUSTER=b\nexport O2CB_HEARTBEAT_THRESHOLD=\"9\" # short",
		   "b: 0 of 1, threshold 9");
	conf_gives("\xef\xbb\xbf# x\r\n" NODE("N1 \r", "2\r", "192.0.2.1", "a\r"), "", "a: 2 of");
	conf_gives("", "", "has no node named n1.example");
	conf_gives(N1, "\nO2CB_HEARTBEAT_THRESHOLD=6", "o2cb:2: O2CB_HEARTBEAT_THRESHOLD must");
	conf_gives(N1 NODE("n2", "1", "192.0.2.2", "a"), "", ":8: n1 and n2 have the same node");
	conf_gives(N1 NODE("n2", "2", "192.0.2.1", "a"), "", "the same name or address");
	conf_gives(N1 NODE("n2", "32", "192.0.2.2", "a"), "", "must be from 0 to 31");
	conf_gives(N1 NODE("n2", "2", "n2", "a"), "", "needs an IPv4 address");
	conf_gives(N1 NODE("../x", "2", "192.0.2.2", "a"), "", ":9: invalid value for name");
	conf_gives(N1 "node:\n\tname = n2", "", ":8: the node has no cluster");
	conf_gives(N1 "\tname = n2\n", "", "given twice");
	conf_gives(N1 "nodes:\n", "", "expected a stanza name");
}

/* A file with @text, or with NULL a link to @target. */
static void make(const char *path, const char *text, const char *target)
{
	FILE *file;

	for (const char *at = path; (at = strchr(at + 1, '/'));)
		mkdir(strndupa(path, (size_t)(at - path)), 0700);
	file = text ? fopen(path, "w") : NULL;
	CM_ASSERT(file ? fputs(text, file) >= 0 && !fclose(file) : !symlink(target, path));
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void)st;
	(void)type;
	(void)place;
	return remove(path);
}

static void test_arrays(void)
{
	static const char *const cases[][2] = {
		{ "dm-0", "iqn.a" }, { "sdb", "0x50" }, { "nvme0n1", "nqn.b" }, { "vda/1", "vda" },
	};
	char dir[] = "/tmp/cmirror-sysfs.XXXXXX";

	CM_ASSERT(mkdtemp(dir) && !chdir(dir));
	make("session/iscsi_session/session1/targetname", "iqn.a\n", "");
	make("session/target/lun/vendor", "", "");
	make("sda/device", NULL, "../session/target/lun");
	make("dm-0/slaves/sda", NULL, "../../sda");
	make("rport/target/fc_transport/target1/node_name", "0x50\n", "");
	make("rport/target/lun/vendor", "", "");
	make("sdb/device", NULL, "../rport/target/lun");
	make("nvme0n1/device/subsysnqn", "nqn.b\n", "");
	make("vda/1/partition", "1\n", "");
	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct array_ids ids = array_ids_at(cases[i][0]);
		struct fact_name name = array_name_of(&ids);

		IS_STR(name.text, cases[i][1], "the array of %s", cases[i][0]);
	}
	make("session/connection1/iscsi_connection/c/persistent_address", "192.0.2.1\n", "");
	/* Designators of the LUN, of a port and of the target device, and a truncated one. */
	make("rport/target/lun/vpd_pg83", "head\1\x03-\2ab\1\x93-\2cd\1\xa3-\2\x60\x01"
	     "\3\x28-\5a b,c\1\x23-\7x", "");
	make("dm-0/slaves/sdb", NULL, "../../sdb");
	IS_STR(array_ids_at("dm-0").text,
	       "iscsi:iqn.a address:192.0.2.1 fc:0x50 scsi:6001 scsi:a_b_c ", "all of all paths");
	make("nvme0n1/device/nvme0/address", "traddr=192.0.2.2,trsvcid=4420\n", "");
	IS_STR(array_ids_at("nvme0n1").text, "nvme:nqn.b address:192.0.2.2 ", "an NVMe fabric");
	nftw(dir, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

int main(void)
{
	test_formats();
	test_configuration();
	test_arrays();
	return tap_done();
}
