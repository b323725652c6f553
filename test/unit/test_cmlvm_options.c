/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * No option is dropped. Each wrapped command runs against a fake LVM and clvmd with every option of
 * its table. The option must be refused by name before anything is done, or change what LVM or
 * clvmd is asked to do, or have a stated reason why it need not.
 */
#include "test/unit/cmlvm_fakes.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/legs_ctl.h"
#include "test/lib/tap.h"
#include "tools/cmlvm/cli/cmlvm_option_rules.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"

#define TRACE_BYTES 16384
#define HANDED_OVER 99

struct outcome {
	int code;
	char actions[TRACE_BYTES], reports[TRACE_BYTES], messages[TRACE_BYTES];
};

static struct outcome *seen; /* shared with the process that runs the command */
static bool is_active;

static void trace_add(char *trace, const char *word)
{
	size_t used = strlen(trace);

	(void)snprintf(trace + used, TRACE_BYTES - used, "%s ", word);
}

/* ---- the fakes ---- */

int stock_exec(char *const *argv)
{
	(void)argv;
	return HANDED_OVER;
}

int stock_run(const struct args *words, void (*row)(void *ctx, const char *line), void *ctx)
{
	static const char *const rows[][2] = {
		{ "lv_layout",
		  "v|a|mirror|dlm|active||enabled|/dev/mapper/v-a||a_mlog|public|V|A|||" },
		{ "vg_name,vg_uuid", "v|id" },
	};
	bool is_report = words_hold("lvs vgs pvs", words->word[0]);

	for (size_t i = 0; i < words->count && !args_hold(words, "--version"); i++) {
		trace_add(is_report ? seen->reports : seen->actions, words->word[i]);
		for (size_t k = 0; row && k < CM_ARRAY_COUNT(rows); k++)
			if (strstr(words->word[i], rows[k][0]))
				row(ctx, rows[k][1]);
	}
	return STOCK_OK;
}

bool stock_messages_hold(const char *text)
{
	(void)text;
	return false;
}

void stock_messages_free(void)
{
}

void stock_set_verbose(unsigned int verbose_count)
{
	if (verbose_count)
		trace_add(seen->actions, "--verbose");
}

int ctl_client_call(const char *path, const char *request, int timeout_s,
		    void (*line)(void *ctx, const char *key, const char *value), void *ctx,
		    struct cm_errmsg *err)
{
	(void)path;
	(void)timeout_s;
	(void)err;
	if (strcmp(request, "status") != 0)
		trace_add(seen->actions, request);
	else if (line)
		line(ctx, "quorate", "1");
	is_active |= !strncmp(request, "activate ", 9);
	return 0;
}

int ctl_client_call_by(const char *path, const char *request, uint64_t end_ms, ctl_line_fn *line,
		       void *ctx, struct cm_errmsg *err)
{
	(void)end_ms;
	return ctl_client_call(path, request, 0, line, ctx, err);
}

int legs_ctl_status(const char *path, const char *uuid, struct legs_report *report,
		    struct cm_errmsg *err)
{
	(void)path;
	(void)uuid;
	(void)report;
	(void)err;
	return -ENOENT;
}

enum vg_lv_mode vg_lv_mode_here(const struct vg_lv *lv)
{
	(void)lv;
	return is_active ? VG_LV_CLUSTERED : VG_LV_INACTIVE;
}

/* ---- the commands ---- */

struct form {
	const char *line;
	bool is_active;
	const char *moot; /* options about something that this form does not do */
};

#define NO_QUESTION "yes force "
#define NO_COMMIT NO_QUESTION "autobackup "
#define COMPLETE_LV "ignoreactivationskip partial activationmode " /* and not skipped */
#define NO_NEW_LEG NO_QUESTION "alloc background interval "

static const struct form forms[] = {
	{ "lvchange -ay v/a", false, NO_COMMIT COMPLETE_LV },
	{ "lvchange -an v/a", true, NO_COMMIT COMPLETE_LV },
	{ "lvchange --refresh v/a", true,
	  NO_COMMIT COMPLETE_LV },
	{ "lvchange -y --resync v/a", true,
	  NO_COMMIT COMPLETE_LV },
	{ "lvchange -ypr v/a", true, NO_QUESTION COMPLETE_LV },
	{ "vgchange -ay v", false, NO_COMMIT COMPLETE_LV },
	{ "vgchange --monitor=n v", true,
	  NO_COMMIT COMPLETE_LV },
	{ "lvcreate -m1 -l1 -Zn -Wn -na v", false,
	  "yes ignoreactivationskip" },
	{ "lvremove -f v/a", true, "" },
	{ "lvrename v/a b", true, NO_QUESTION },
	{ "lvextend -l+1 v/a", true, NO_QUESTION },
	{ "lvreduce -y -l1 v/a", true, "" },
	{ "lvresize -y -l1 v/a", true, "" },
	{ "lvconvert -m-1 v/a", true,
	  NO_NEW_LEG "stripes stripesize" },
	{ "lvconvert -R1m v/a", true, NO_NEW_LEG },
	{ "lvconvert --corelog v/a", true, NO_NEW_LEG },
	{ "lvconvert --splitmirrors=1 -nb v/a", true,
	  NO_NEW_LEG },
	{ "vgreduce --removemissing -f v", true, "" },
};

static void run(const struct form *form, const struct args *words)
{
	int status = -1, fd = memfd_create("messages", 0);
	ssize_t got;
	pid_t pid;

	CM_ASSERT(fd >= 0);
	memset(seen, 0, sizeof(*seen));
	(void)fflush(NULL);
	pid = fork();
	if (!pid) {
		(void)dup2(fd, STDOUT_FILENO);
		(void)dup2(fd, STDERR_FILENO);
		is_active = form->is_active;
		seen->code = command_dispatch(words->word);
		(void)puts("standard output");
		(void)fflush(NULL);
		_exit(0);
	}
	(void)waitpid(pid, &status, 0);
	got = pread(fd, seen->messages, TRACE_BYTES - 1, 0);
	CM_ASSERT(!status && got >= 0);
	(void)close(fd);
}

/* With a value that differs from the default. */
static void option_add(const struct opt_def *def, struct args *words)
{
	static const char *const values[][2] = {
		{ "config", "global/test=1" }, { "reportformat", "json" }, { "mirrorlog", "core" },
		{ "mirrors", "1" }, { "type", "raid1" },
	};
	const char *value = "n";

	for (size_t i = 0; i < CM_ARRAY_COUNT(values); i++)
		if (!strcmp(def->name, values[i][0]))
			value = values[i][1];
	if (def->has_value)
		args_addf(words, "--%s=%s", def->name, value);
	else if (def->short_name == 'q')
		args_add(words, "-qq");
	else
		args_addf(words, "--%s", def->name);
}

static bool is_accounted_for(const struct form *form, const char *name,
			     enum option_handling handling, const char *plain_actions)
{
	if (seen->code == HANDED_OVER || strstr(seen->messages, "change the VG UUID or lock type"))
		return !*seen->actions;
	if (seen->code != STOCK_OK) /* "raid" begins synonyms */
		return strstr(seen->messages, name + (strncmp(name, "raid", 4) ? 0 : 4)) &&
		       !*seen->actions;
	if (handling == OPTION_WARNED)
		return strstr(seen->messages, name);
	if (handling == OPTION_SATISFIED || words_hold(form->moot, name))
		return true;
	if (words_hold("select " OPTS_BUT_CONFIG, name)) /* these steer the look-up of the LV */
		return strstr(*seen->reports ? seen->reports : seen->actions, name);
	if (handling == OPTION_FORWARDED)
		return strstr(seen->actions, name);
	if (!strcmp(name, "quiet"))
		return !strstr(seen->messages, "standard output");
	return handling == OPTION_INTERPRETED && strcmp(seen->actions, plain_actions) != 0;
}

static void test_option(const struct form *form, const struct opt_def *def,
			const char *plain_actions)
{
	struct args words = {};
	struct opts opts;
	const char *name;

	args_split(&words, form->line, " ");
	option_add(def, &words);
	opts_parse(opt_defs_of(*words.word), words.word, &opts);
	CM_ASSERT(!opts.is_malformed);
	name = opts.given[opts.given_count - 1].name;
	if (opts_count(&opts, name) == 1 || def->short_name == 'q') { /* else the form has it */
		run(form, &words);
		if (!OK(is_accounted_for(form, name, option_handling(*words.word, name, &opts),
					 plain_actions), "%s --%s", form->line, def->name))
			(void)fprintf(stderr, "exit %d: %s\n%s", seen->code, seen->actions,
				      seen->messages);
	}
	opts_free(&opts);
	args_free(&words);
}

static void test_form(const struct form *form)
{
	struct args words = {};
	char *plain_actions;

	args_split(&words, form->line, " ");
	run(form, &words);
	OK(seen->code == STOCK_OK && *seen->actions, "%s works", form->line);
	plain_actions = cmlvm_strdup(seen->actions);
	for (const struct opt_def *def = opt_defs_of(*words.word); def->name; def++)
		test_option(form, def, plain_actions);
	free(plain_actions);
	args_add(&words, "--future");
	run(form, &words);
	OK(is_accounted_for(form, "future", OPTION_UNSUPPORTED, "") &&
	   (!args_hold(&words, "lvcreate") || seen->code == STOCK_INVALID), "an unknown option");
	args_free(&words);
}

/* The first release accepted these. They must do what they did, and name what has no effect. */
static void test_compatibility(void)
{
	static const struct {
		const char *line, *addition, *warning;
	} cases[] = {
		{ "lvchange -ay v/a", "--nolocking", "--nolocking" },
		{ "lvchange -ay v/a", "--lockopt=skiplv", "--lockopt" },
		{ "lvchange -y --resync v/a", "--nolocking", "--nolocking" },
		{ "lvchange -ay v/a", "--readonly", "--readonly" },
		{ "lvchange -ay v/a", "--sysinit", NULL },
		{ "lvchange -ay --sysinit v/a", "--readonly", NULL },
		{ "lvchange -ay v/a", "--ignoremonitoring", NULL },
		{ "lvchange -ay v/a", "--config=activation/readahead=none", "readahead" },
		{ "lvchange -ay v/a", "--config=activation/udev_sync=0", "udev_sync" },
		{ "lvchange -ay v/a", "--config=activation/use_linear_target=0", "use_linear" },
		{ "lvchange -an v/a", "--config=activation/retry_deactivation=0", "retry_deact" },
	};
	static const struct form form;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct args words = {};
		const char *warning;
		char *plain_actions;

		args_split(&words, cases[i].line, " ");
		run(&form, &words);
		plain_actions = cmlvm_strdup(seen->actions);
		args_add(&words, cases[i].addition);
		run(&form, &words);
		warning = strstr(seen->messages, "WARNING");
		OK(seen->code == STOCK_OK && !strcmp(seen->actions, plain_actions) &&
		   (cases[i].warning ? warning && strstr(warning, cases[i].warning) : !warning),
		   "%s %s still works", cases[i].line, cases[i].addition);
		free(plain_actions);
		args_free(&words);
	}
}

int main(void)
{
	seen = mmap(NULL, sizeof(*seen), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (seen == MAP_FAILED || !freopen("/dev/null", "r", stdin))
		return 1;
	for (size_t i = 0; i < CM_ARRAY_COUNT(forms); i++)
		test_form(&forms[i]);
	test_compatibility();
	return tap_done();
}
