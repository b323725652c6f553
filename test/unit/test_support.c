/* SPDX-License-Identifier: GPL-2.0-only */
/* The support archive: secrets are removed and the rest stays; a damaged stream is recognized. */
#include <stdlib.h>
#include <string.h>

#include "test/lib/tap.h"
#include "tools/support/archive.h"
#include "tools/support/redact.h"

#define R REDACTED

static const char configuration[] =
	"device ipmi /usr/sbin/fence_ipmilan ip=192.0.2.1 password=Hunter$2 lanplus=1 cipher=3\n"
	"#device old fence_x code=oldTOKEN7\n"
	"connect ipmi node=1 passwd=\"two words\"\n"
	"node.session.auth.password = chap secret 1\r\n"
	"node.session.auth.password_in = abc\n"
	"#node.session.auth.username = x password = example\n"
	"/sys/class/iscsi_session/session1/password:caf\xe9-1234\n"
	"\ttoken: 10000\n";

static const char *const cases[][2] = {
	{ "device d fence_x ip=192.0.2.1 code=x y z username=adm cipher=3",
	  "device d fence_x ip=192.0.2.1 code=" R " " R " " R " username=adm cipher=" R },
	{ "# connect d node=2 pin=1234", "# connect d node=2 pin=" R },
	{ "connect d node=1 passwd='a port=b'", "connect d node=1 passwd=" R },
	{ "\tkey: c2VjcmV0", "\tkey: " R },
	{ "totem.key (str) = abcd", "totem.key " R },
	{ "PassWord = a b", "PassWord = " R },
	{ "<nvpair name=\"passwd\" value=\"x\"/>", "<nvpair name=\"passwd\" " R },
	{ "agent --password-script=/x --plug 1", "agent --password-script=" R },
	{ "run fence_ipmilan -a 192.0.2.1 -p x", "run fence_ipmilan " R },
	{ "ipmitool -I lanplus -Px", "ipmitool " R },
	{ "iscsiadm -m node -v x -n node.session.auth.password", "iscsiadm " R },
	{ "snmp_priv_passwd=x", "snmp_priv_passwd=" R },
	{ "dhchap_ctrl_secret=DHHC-1:00:x:", "dhchap_ctrl_secret=" R },
	{ "get https://me:p@ss@host/x failed", "get https://" R "@host/x failed" },
	{ "-----BEGIN EC PRIVATE KEY-----\nMII\n-----END EC PRIVATE KEY-----\nnext",
	  R "\n" R "\n" R "\nnext" },
	{ "login with bmc_pwd=x", "login with bmc_pwd=" R },
	{ "login with authToken=x", "login with authToken=" R },
	{ "login with sshkey=x", "login with sshkey=" R },
	{ "login with adminpass=x", "login with adminpass=" R },
	/* By value */
	{ "login with xHunter$2x failed", "login with x" R "x failed" },
	{ "args oldTOKEN7, two words", "args " R ", " R },
	{ "sent chap secret 1", "sent " R },
	{ "abc, abcd", R ", abcd" },
	{ "caf\xe9-1234!", R "!" },
	/* What support needs */
	{ "\ttoken: 10000", NULL },
	{ "totem.token (u32) = 10000, and link_mode: passive", NULL },
	{ "for example, 3 legs on 192.0.2.1", NULL },
	{ "reservation key 0x1 was removed", NULL },
	{ "\t\tdevice = \"/dev/sdb\"\t# Hint only", NULL },
	{ "fence_all dlm_stonith", NULL },
};

static void test_redaction(void)
{
	json_auto_t *secrets = json_object();

	redact_learn(secrets, configuration);
	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		char *text = strdup(cases[i][0]), *clean = NULL;
		size_t bytes;
		FILE *out = open_memstream(&clean, &bytes);

		CM_ASSERT(text && out);
		redact_write(out, text, secrets);
		CM_ASSERT(!fclose(out) && bytes);
		clean[bytes - 1] = '\0';
		IS_STR(clean, cases[i][1] ?: cases[i][0], "case %zu", i);
		free(text);
		free(clean);
	}
}

static void test_archive(void)
{
	static const char zeros[40000];
	size_t bytes, files_bytes, accepted = 0;
	char *data = NULL;
	FILE *out = open_memstream(&data, &bytes);

	CM_ASSERT(out);
	archive_add(out, "dir", "zeros", zeros, sizeof(zeros));
	archive_add(out, "dir", "block", zeros, 512);
	archive_add(out, "dir", "empty", "", 0);
	files_bytes = (size_t)ftell(out);
	archive_end(out);
	CM_ASSERT(!fclose(out));
	IS_U64(archive_files_bytes(data, bytes), files_bytes, "the end of an archive is found");
	for (size_t cut = 0; cut < bytes; cut++)
		accepted += archive_files_bytes(data, cut) > 0;
	IS_U64(accepted, 0, "no archive that is cut short is accepted");
	memmove(data + 40, data + 50, bytes - 50);
	IS_U64(archive_files_bytes(data, bytes - 10), 0, "nor one that lacks a piece");
	free(data);
}

int main(void)
{
	test_redaction();
	test_archive();
	return tap_done();
}
