/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_cmlvm_live.c - what the commands do about a mirror that is active in shared mode, between a
 * stock lvm, a clvmd and a kernel that say what they are told.
 */
#include "test/unit/cmlvm_fakes.h"

#include <errno.h>
#include <unistd.h>

#include "test/lib/tap.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

static struct {
	/* what they say */
	const char *row; /* of lvs, for v/a */
	const char *size_line; /* of a dry run; NULL: lvm is silent */
	bool is_active;
	enum vg_lv_mode mode;
	int change_result;
	/* what they were asked */
	char exec[32];
	char run[1024]; /* the last command of stock lvm */
	unsigned int change_count, test_count;
	char config[256], words[256];
} fake;

/* ---- stock lvm ---- */

int stock_exec(char *const *argv)
{
	snprintf(fake.exec, sizeof(fake.exec), "%s", argv[0]);
	return 99;
}

int stock_run(const struct args *words, void (*row)(void *ctx, const char *line), void *ctx)
{
	const char *last = words->word[words->count - 1];
	bool is_known = !strcmp(last, "v/a") || !strcmp(last, "v/new") ||
			!strcmp(last, "v");
	bool is_vgs = !strcmp(words->word[0], "vgs");

	fake.run[0] = '\0';
	for (size_t i = 0; i < words->count; i++) {
		size_t used = strlen(fake.run);

		snprintf(fake.run + used, sizeof(fake.run) - used, "%s%s", i ? " " : "",
			 words->word[i]);
	}
	if (is_known && row)
		row(ctx, is_vgs ? "v|dlm|" : fake.row);
	return is_known ? STOCK_OK : STOCK_FAILED;
}

bool stock_messages_hold(const char *text)
{
	return !strcmp(text, " not found");
}

void stock_set_verbose(unsigned int verbose_count)
{
	(void)verbose_count;
}

void stock_messages_free(void)
{
}

/* ---- clvmd and the kernel ---- */

enum vg_lv_mode vg_lv_mode_here(const struct vg_lv *lv)
{
	(void)lv;
	return fake.mode;
}

bool clvmd_is_active(const char *vg, const char *lv)
{
	return fake.is_active && !strcmp(vg, "v") && !strcmp(lv, "a");
}

int clvmd_change(const struct lv_change *change, size_t count,
		 const struct change_listener *listener)
{
	(void)count;
	snprintf(fake.config, sizeof(fake.config), "%s", change->config ? change->config : "");
	snprintf(fake.words, sizeof(fake.words), "%s", change->words ?: "");
	for (char *tab; (tab = strchr(fake.words, '\t'));)
		*tab = ' ';
	if (!change->is_test) {
		fake.change_count++;
		return fake.change_result;
	}
	fake.test_count++;
	if (fake.size_line && listener && listener->line)
		listener->line(listener->ctx, fake.size_line);
	return 0;
}

bool clvmd_is_exclusive(const char *vg, const char *lv)
{
	(void)vg;
	(void)lv;
	return false;
}

bool clvmd_has_several_nodes(const char *vg, const char *lv)
{
	return clvmd_is_active(vg, lv);
}

bool clvmd_is_for_all_nodes(const char *vg, const char *lv)
{
	return clvmd_is_active(vg, lv);
}

int clvmd_status(struct reply *, struct cm_errmsg *)
{
	return -ECONNREFUSED;
}

bool clvmd_is_running(void)
{
	return true;
}

int clvmd_request(const char *verb, const char *vg, const char *lv, const char *more)
{
	(void)verb;
	(void)more;
	return clvmd_refresh(vg, lv);
}

int clvmd_ping(void)
{
	return 0;
}

int clvmd_deactivate(const char *vg, const char *lv, enum clvmd_scope scope)
{
	(void)vg;
	(void)lv;
	(void)scope;
	return 0;
}

int clvmd_activate(const struct vg_lv *lv, enum clvmd_scope scope, enum clvmd_access access,
		   const char *mode)
{
	(void)mode;
	(void)access;
	return clvmd_deactivate(lv->vg, lv->lv, scope);
}

int clvmd_refresh(const char *vg, const char *lv)
{
	return clvmd_deactivate(vg, lv, CLVMD_ALL);
}

int clvmd_monitor(const char *vg, const char *lv, bool is_on)
{
	(void)is_on;
	return clvmd_deactivate(vg, lv, CLVMD_ALL);
}

int clvmd_initlog(const struct vg_lv *lv)
{
	return clvmd_deactivate(lv->vg, lv->lv, CLVMD_ALL);
}

/* ---- the commands ---- */

#define ROW "v|a|mirror|dlm|active|||/dev/mapper/v-a||a_mlog|public|V|A|||"
#define SIZE "Size of logical volume v/a changed from "

/* Run "lvreduce -L1G v/a". What it prints is in @said. */
static int run(const char *line, char *said, size_t size)
{
	char copy[256], *argv[16] = { NULL }, *at = copy, *word;
	int argc = 0, code, before = dup(STDERR_FILENO), out = dup(STDOUT_FILENO);
	FILE *kept = tmpfile();

	snprintf(copy, sizeof(copy), "%s", line);
	while ((word = strsep(&at, " ")) != NULL)
		argv[argc++] = word;
	fake.exec[0] = '\0';
	fake.change_count = fake.test_count = 0;
	if (!kept || before < 0 || dup2(fileno(kept), STDERR_FILENO) < 0)
		return -1;
	code = command_dispatch(argv);
	fflush(NULL);
	dup2(out, STDOUT_FILENO); /* -qq has silenced it */
	close(out);
	dup2(before, STDERR_FILENO);
	close(before);
	rewind(kept);
	said[fread(said, 1, size - 1, kept)] = '\0';
	fclose(kept);
	return code;
}

static void test_shrink(void)
{
	char said[1024];

	fake.size_line = SIZE "16.00 MiB (4 extents) to 8.00 MiB (2 extents).";
	IS_INT(run("lvreduce -L8M v/a", said, sizeof(said)), STOCK_FAILED, "smaller");
	OK(strstr(said, "to 8.00 MiB.") && strstr(said, "[n]"), "is asked");
	IS_INT(fake.change_count, 0, "and not done without a yes");
	IS_INT(run("lvresize --config log/silent=1 -L8M v/a", said, sizeof(said)),
	       STOCK_FAILED, "silent by --config");
	IS_STR(fake.words, "lvresize --size=8M --quiet v/a", "is made to speak");
	fake.size_line = NULL;
	IS_INT(run("lvresize -L8M v/a", said, sizeof(said)), STOCK_FAILED,
	       "LVM reports no size");
	OK(strstr(said, "may reduce") && strstr(said, "[n]"), "is asked, too");
	IS_INT(fake.change_count, 0, "and not done");
	IS_INT(run("lvresize -L+8M v/a", said, sizeof(said)), STOCK_OK, "a plus");
	IS_INT(fake.change_count, 1, "needs no question");
	fake.size_line = SIZE "8.00 MiB (2 extents) to 16.00 MiB (4 extents).";
	IS_INT(run("lvresize -L16M v/a", said, sizeof(said)), STOCK_OK, "larger");
	OK(fake.change_count == 1 && fake.test_count == 1 && !*said, "neither, when lvm says so");
}

/* What lvm.conf can do to a report was tried with lvm 2.03.16, setting by setting. */
static void test_report_form(void)
{
	static const char *const fixed[] = {
		" --reportformat=basic ", "report/prefixes=0", "report/compact_output=0",
		"report/compact_output_cols=\"\"", "report/binary_values_as_numeric=0",
		"report/columns_as_rows=0", "report/list_item_separator=\",\"",
		"log/report_command_log=0",
	};
	char said[1024];
	const char *first;

	(void)run("lvextend -L+8M v/a", said, sizeof(said));
	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		OK(strstr(fake.run, fixed[i]) != NULL, "%s", fixed[i]);
	(void)run("lvextend --config a/b='c' --nohints -L+8M v/a", said,
		  sizeof(said));
	first = strstr(fake.run, "--config=a { b=\"c\" } report/prefixes=0");
	OK(first && !strstr(first + 1, "--config"), "the user's words go before, in one --config");
	OK(strstr(fake.run, " --nohints ") != NULL, "other options go along");
}

/* An option of a newer lvm does not hand a live mirror to it. */
static void test_unknown(void)
{
	static const struct {
		const char *line, *option; /* NULL: stock lvm's */
	} given[] = {
		{ "lvextend -L+1G --new-word=5 v/a", "  --newword: " },
		{ "lvresize --newword 5 -L+1G v/a", "  --newword: " },
		{ "lvextend -vX v/a", "  -X: " },
		{ "lvextend -X v/b", NULL },
		{ "lvextend -X --help v/a", NULL },
		{ "lvextend v/a -L", NULL },
		{ "lvextend v/a --force=1", NULL },
		{ "lvextend --fs resize -L+1G v/a", "  --resizefs, --fs: " },
		{ "lvreduce --fsmode=manage -L1G v/b", NULL },
		{ "lvchange --newword v/a", "  --newword: " },
		{ "lvremove --newword v", "  --newword: " },
		{ "vgchange -ay --newword v", "  --newword: " },
		{ "vgchange --newword v", NULL },
	};
	char said[1024];

	for (size_t i = 0; i < sizeof(given) / sizeof(given[0]); i++) {
		const char *option = given[i].option;

		(void)run(given[i].line, said, sizeof(said));
		OK(!*fake.exec == !!option && !fake.change_count, "%s", given[i].line);
		OK(option ? !strncmp(said, option, strlen(option)) : !*said, "%s",
		   option ? "is refused by name" : "is stock lvm's");
	}
	fake.is_active = false;
	fake.mode = VG_LV_INACTIVE;
	(void)run("lvextend -X v/a", said, sizeof(said));
	OK(*fake.exec, "so is a mirror that is inactive");
	fake.is_active = true;
	fake.mode = VG_LV_CLUSTERED;
}

/* As stock lvm does it. */
static void test_as_stock(void)
{
	char said[1024];
	int answers[2], before = dup(STDIN_FILENO);

	fake.change_result = -EINVAL;
	IS_INT(run("lvextend -L+1X v/a", said, sizeof(said)), STOCK_INVALID,
	       "a bad argument is no failure");
	fake.change_result = -EIO;
	IS_INT(run("lvextend -L+1G v/a", said, sizeof(said)), STOCK_FAILED,
	       "a failure");
	fake.change_result = 0;
	fake.size_line = SIZE "16.00 MiB (4 extents) to 8.00 MiB (2 extents).";
	CM_ASSERT(!pipe(answers) && write(answers[1], "y\ny\nn\n", 6) == 6 &&
		  dup2(answers[0], STDIN_FILENO) == STDIN_FILENO);
	IS_INT(run("lvreduce -qq -L8M v/a", said, sizeof(said)), STOCK_FAILED,
	       "-qq says no");
	IS_INT(run("lvreduce -q -L8M v/a", said, sizeof(said)), STOCK_OK,
	       "-q reads the yes");
	IS_INT(run("lvreduce -L8M v/a", said, sizeof(said)), STOCK_OK,
	       "the next question has the next answer");
	IS_INT(run("lvreduce -L8M v/a", said, sizeof(said)), STOCK_FAILED,
	       "and so on");
	CM_ASSERT(dup2(before, STDIN_FILENO) == STDIN_FILENO);
	(void)close(before);
	(void)close(answers[0]);
	(void)close(answers[1]);
}

static void test_lvchange(void)
{
	char said[1024];

	IS_INT(run("lvchange -pr --addtag x v/a v/new", said, sizeof(said)),
	       STOCK_OK, "a permission");
	IS_STR(fake.words, "lvchange --permission=r --addtag=x v/a", "is changed by clvmd");
	(void)run("lvchange -r 8 v/a", said, sizeof(said));
	IS_STR(fake.words, "lvchange --readahead=8 v/a", "and so is its readahead");
	fake.is_active = false; /* as far as a clvmd that is down can say */
	IS_INT(run("lvchange -My --major 9 --minor 9 v/a", said, sizeof(said)),
	       STOCK_FAILED, "a device number without clvmd");
	IS_INT(run("lvchange --monitor y v/a", said, sizeof(said)), STOCK_OK,
	       "a clustered mirror");
	OK(!*fake.exec, "is not monitored by stock lvm");
	fake.mode = VG_LV_STOCK;
	(void)run("lvchange --monitor y v/a", said, sizeof(said));
	IS_STR(fake.exec, "lvchange", "an exclusive one is");
	(void)run("lvchange --poll y v/a", said, sizeof(said));
	IS_STR(fake.exec, "lvchange", "and polled");
	(void)run("lvchange --monitor y --refresh v/a", said, sizeof(said));
	OK(!*fake.exec, "more than that is ours");
}

static void test_lvrename(void)
{
	static const char *const same[] = { "lvrename v/a b", "lvrename v a b",
					    "lvrename v v/a b" };
	char said[1024];

	fake.is_active = true;
	fake.mode = VG_LV_CLUSTERED;
	for (size_t i = 0; i < CM_ARRAY_COUNT(same); i++) {
		fake.words[0] = '\0';
		IS_INT(run(same[i], said, sizeof(said)), STOCK_OK, "%s", same[i]);
		IS_STR(fake.words, "lvrename v/a b", "clvmd does it");
	}
	(void)run("lvrename v/a", said, sizeof(said));
	IS_STR(fake.exec, "lvrename", "too few words are for stock lvm");
	IS_INT(run("lvrename --nolocking v/a b", said, sizeof(said)), STOCK_FAILED,
	       "not without locks");
	fake.mode = VG_LV_INACTIVE;
	fake.is_active = false;
	(void)run("lvrename v/a b", said, sizeof(said));
	IS_STR(fake.exec, "lvrename", "and so is one that is not active");
	fake.mode = VG_LV_CLUSTERED;
}

/* Silent as lvm.conf may have it, lvm does not say "created". */
static void test_lvcreate(void)
{
	char said[1024];

	fake.mode = VG_LV_INACTIVE;
	IS_INT(run("lvcreate -qm1 -L1G -an -n /dev/v/a v", said, sizeof(said)),
	       STOCK_OK, "a new mirror of a silent lvm");
	OK(strstr(fake.run, " v/a"), "has the name that was asked for");
	IS_INT(run("lvcreate -m1 -L1G -an v", said, sizeof(said)), STOCK_FAILED,
	       "without a name it is lost");
}

int main(void)
{
	fake.row = ROW;
	fake.is_active = true;
	fake.mode = VG_LV_CLUSTERED;
	if (!freopen("/dev/null", "r", stdin))
		return 1;
	test_shrink();
	test_report_form();
	test_unknown();
	test_as_stock();
	test_lvchange();
	test_lvrename();
	test_lvcreate();
	return tap_done();
}
