/* SPDX-License-Identifier: GPL-2.0-only */
/* Messages of lvmlockd: the bytes of a request that 2.03.16 took, replies it gave, damaged replies.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/device/dmdev.h"
#include "lib/locking/lvmlockd.h"
#include "test/lib/tap.h"

static const struct lvmlockd_lv lv = {
	.vg_name = "v-g", .vg_lock_args = "1.0.0:rig", .lv_name = "x",
	.lv_uuid = "FYtMMY-Ysqa-Dvk5-MOOi-MheH-igrw-JfTy3x", .lv_lock_args = "dlm",
};

static void requests(void)
{
	static const char want[] =
		"request=\"lock_lv\"\ncmd=\"clvmd\"\npid=29\nmode=\"sh\"\nopts=\"persistent\"\n"
		"vg_name=\"v-g\"\nlv_name=\"x\"\n"
		"lv_uuid=\"FYtMMY-Ysqa-Dvk5-MOOi-MheH-igrw-JfTy3x\"\nlv_lock_args=\"dlm\"\n"
		"vg_lock_type=\"dlm\"\nvg_lock_args=\"1.0.0:rig\"\n##\n";
	struct lvmlockd_lv odd = lv;
	char out[LVMLOCKD_MSG_MAX], name[LVMLOCKD_MSG_MAX + 8];
	int n = lvmlockd_request_build("lock_lv", "sh", "persistent", &lv, 29, out);

	IS_INT(n, sizeof(want) - 1, "length of a lock request");
	IS_MEM(out, want, sizeof(want), "its bytes");
	IS_INT(lvmlockd_request_build("hello", NULL, NULL, NULL, 0, out), 19, "length of hello");
	IS_STR(out, "request=\"hello\"\n##\n", "hello");
	odd.vg_name = "a\"b";
	IS_INT(lvmlockd_request_build("lock_lv", "sh", "none", &odd, 1, out), -EINVAL,
	       "a quote in a name");
	memset(name, 'a', sizeof(name) - 1);
	name[sizeof(name) - 1] = '\0';
	odd.vg_name = name;
	IS_INT(lvmlockd_request_build("lock_lv", "sh", "none", &odd, 1, out), -ENAMETOOLONG,
	       "an endless name");
}

static const char good[] =
	"response = \"OK\"\nop = 7\nlock_type = \"dlm\"\nop_result = -17\nlm_result = 0\n"
	"result_flags = \"SH_EXISTS,\"";
static const char query[] =
	"response = \"OK\"\nop = 23\nop_result = 0\nlock_type = \"dlm\"\nmode = \"sh\"";

static void replies(void)
{
	struct lvmlockd_reply r;
	char copy[sizeof(good)];
	unsigned int wrong = 0;

	OK(!lvmlockd_reply_parse(good, &r) && r.is_ok, "a refusal");
	IS_INT(r.op_result, -17, "its number");
	IS_STR(r.flags, "SH_EXISTS,", "its flags");
	OK(!lvmlockd_reply_parse(query, &r) && r.is_ok, "an answer to a query");
	IS_STR(r.mode, "sh", "its mode");
	OK(!lvmlockd_reply_parse("response = \"failed\"", &r) && !r.is_ok, "a failure");
	IS_INT(lvmlockd_reply_parse("", &r), -EPROTO, "nothing");
	IS_INT(lvmlockd_reply_parse("op = 3", &r), -EPROTO, "no response");
	for (size_t i = 0; i < sizeof(good) - 1; i++) {
		memcpy(copy, good, sizeof(good));
		copy[i] = (char)(copy[i] ^ 1);
		if (!lvmlockd_reply_parse(copy, &r))
			wrong += strnlen(r.mode, sizeof(r.mode)) == sizeof(r.mode);
		memcpy(copy, good, sizeof(good));
		copy[i] = '\0';
		if (!lvmlockd_reply_parse(copy, &r))
			wrong += strnlen(r.flags, sizeof(r.flags)) == sizeof(r.flags);
	}
	IS_U64(wrong, 0, "every changed byte and every truncation");
}

/* ---- the lock of a VG, from a lvmlockd that another command has busy for a while ---- */

static void answer(int conn, const char *text)
{
	char msg[256];
	int n = snprintf(msg, sizeof(msg), "response = \"OK\"\nop_result = %s" LVMLOCKD_END, text);

	(void)!write(conn, msg, (size_t)n);
}

/* The child: hello, two refusals, a grant, the unlock; exits with how many requests it liked. */
static _Noreturn void serve(int listener)
{
	static const char *const want[] = { "hello", "mode=\"ex\"", "mode=\"ex\"", "mode=\"ex\"",
					    "mode=\"un\"" };
	static const char *const say[] = { "0", "-11", "-11", "0", "0" };
	char buf[LVMLOCKD_MSG_MAX];
	int conn = accept(listener, NULL, NULL), liked = 0;

	for (unsigned int i = 0; i < CM_ARRAY_COUNT(want); i++) {
		ssize_t n = read(conn, buf, sizeof(buf) - 1);

		if (n <= 0)
			break;
		buf[n] = '\0';
		liked += strstr(buf, want[i]) != NULL;
		answer(conn, say[i]);
	}
	_exit(liked);
}

static void vg_lock(void)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	int listener = socket(AF_UNIX, SOCK_STREAM, 0), fd = -1, status = 0;
	struct cm_errmsg err = { .text = "" };
	pid_t pid;

	(void)snprintf(addr.sun_path, sizeof(addr.sun_path), "./t_lockd.%d", (int)getpid());
	CM_ASSERT(!bind(listener, (struct sockaddr *)&addr, sizeof(addr)) && !listen(listener, 1));
	(void)setenv("LVM_LVMLOCKD_SOCKET", addr.sun_path, 1);
	pid = fork();
	if (!pid)
		serve(listener);
	(void)close(listener);
	IS_INT(lvmlockd_vg_hold("vg", "1.0.0:rig", LVMLOCKD_EX, 5, &fd, &err), 0,
	       "the lock of a VG, asked for until it is free %s", err.text);
	if (fd >= 0)
		lvmlockd_vg_release("vg", "1.0.0:rig", fd);
	(void)waitpid(pid, &status, 0);
	IS_INT(WIFEXITED(status) ? WEXITSTATUS(status) : -1, 5, "all on one connection");
	IS_INT(lvmlockd_vg_hold("vg", "", LVMLOCKD_SH, 0, &fd, &err), -ECONNREFUSED, "%s",
	       err.text);
	(void)unlink(addr.sun_path);
	(void)unsetenv("LVM_LVMLOCKD_SOCKET");
}

int main(void)
{
	dmdev_log_to(NULL);
	requests();
	replies();
	vg_lock();
	return tap_done();
}
