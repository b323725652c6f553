/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_stock.h"

#include <errno.h>
#include <libdevmapper.h>
#include <lvm2cmd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "base/process.h"
#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_output.h"
#include "tools/cmlvm/cli/cmlvm_streams.h"
#include "tools/cmlvm/cli/cmlvm_test_locks.h"

#define WORDS_MAX 64 /* of liblvm2cmd, which drops the rest */

struct message {
	int level;
	char *text;
};

static struct {
	unsigned int verbose_count;
	lvm_message_fn *observer;
	struct message *message;
	size_t message_count;
} stock;

void stock_messages_free(void)
{
	for (size_t i = 0; i < stock.message_count; i++)
		free(stock.message[i].text);
	free(stock.message);
	stock.message = NULL;
	stock.message_count = 0;
}

/* The library calls this for each line, and gives it no context, hence the static above. */
static void message_keep(int level, const char *text)
{
	struct message *grown;

	if (stock.observer)
		stock.observer(level, text);
	if (level > LVM2_LOG_PRINT) {
		if (level - LVM2_LOG_PRINT <= (int)stock.verbose_count)
			fprintf(stderr, "    %s\n", text);
		return;
	}
	grown = realloc(stock.message, (stock.message_count + 1) * sizeof(*grown));
	if (!grown)
		return;
	stock.message = grown;
	grown[stock.message_count].level = level;
	grown[stock.message_count++].text = cmlvm_strdup(text);
}

void stock_set_verbose(unsigned int verbose_count)
{
	stock.verbose_count = verbose_count;
}

static int run_once(const char *primer, const struct args *words);

/* At the start of a message, because other messages may quote the user's words. */
static const char *stock_message_find(const char *start)
{
	for (size_t i = 0; i < stock.message_count; i++)
		if (!strncmp(stock.message[i].text, start, strlen(start)))
			return stock.message[i].text;
	return NULL;
}

static bool is_test_refused(void)
{
	return stock_message_find(TEST_LOCKS_REFUSAL);
}

static void probe(char *const *argv, const char *option)
{
	ARGS_AUTO words = args_of(argv[0], option);

	args_add_list(&words, (const char *const *)argv + 1);
	(void)run_once(NULL, &words);
}

/* In a child without output, because LVM prints usage texts and questions directly. */
static bool would_refuse_test(char *const *argv)
{
	bool may_be_test = false;
	int status = 1;
	pid_t pid;

	for (char *const *word = argv + 1; *word; word++)
		may_be_test |= !strncmp(*word, "--te", 4) || strstr(*word, "test=") ||
			       (**word == '-' && (*word)[1] != '-' && strchr(*word, 't'));
	fflush(NULL);
	pid = may_be_test ? process_fork((struct process){ PROCESS_FDS(PROCESS_SILENT) }) : -1;
	if (!pid) {
		dm_lib_release();	/* it caches a descriptor */
		probe(argv, "--version"); /* parses the options, and runs nothing */
		if (stock_message_find("TEST MODE: "))
			probe(argv, "--quiet");
		_exit(!is_test_refused());
	}
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}

static void become_lvm(char *const *argv)
{
	streams_pass_on();
	lvm_plain_exec(argv);
	fprintf(stderr, "  Cannot run lvm %s: %s. Install the package lvm2.\n", lvm_plain_path(),
		strerror(errno));
}

int stock_exec_plain(char **argv)
{
	if (!commit_check_arm_plain(argv + 1))
		return STOCK_FAILED;
	argv[0] = (char *)LVM_NAME;
	become_lvm(argv);
	return 127;
}

static int command_exec(const void *arg)
{
	char *const *argv = arg;
	ARGS_AUTO test = {};

	if (would_refuse_test(argv) && test_locks_start(argv, &test))
		argv = test.word;
	if (test.count && test_locks_primer(argv[0])) {
		int code = run_once(test_locks_primer(argv[0]), &test);

		test_locks_stop();
		stock_messages_print(STOCK_SHOW_ALL);
		fflush(NULL);
		return code;
	}
	if (!test.count && !commit_check_arm(argv))
		return STOCK_FAILED;
	output_end(STOCK_OK);
	stock_messages_free();
	/* Or lvm warns of a descriptor that it has inherited, /dev/mapper/control. */
	dm_hold_control_dev(0);
	dm_lib_release();
	fflush(NULL);
	become_lvm(argv);
	return 127;
}

/* With @is_whole, the two processes share their fate as if they were one. */
static int command_spawn(char *const *argv, bool is_whole)
{
	const struct process how = { .orphan_signal = is_whole ? SIGKILL : 0 };
	int passed, status = process_run(command_exec, (const void *)argv, how, &passed);

	if (status < 0)
		fprintf(stderr, "  Cannot run lvm: %s.\n", strerror(errno));
	if (!status && commit_is_unlocked(argv))
		commit_flush_unlocked(argv);
	if (is_whole ? WIFSIGNALED(status) : passed)
		(void)raise(is_whole ? WTERMSIG(status) : passed);
	return WIFEXITED(status) ? WEXITSTATUS(status) : STOCK_FAILED;
}

int stock_exec_and_return(char *const *argv)
{
	output_end(STOCK_OK);
	return command_spawn(argv, true);
}

int stock_exec(char *const *argv)
{
	return commit_is_unlocked(argv) ? stock_exec_and_return(argv) : command_exec(argv);
}

int stock_spawn(const struct args *words)
{
	return command_spawn(words->word, false);
}

int spawn_wait(const char *path, const struct args *words)
{
	int code = process_run_program(path, words->word, 0);

	return code < 0 ? STOCK_FAILED : code;
}

static void lines_keep(struct memory_file file, int level)
{
	char *text = file_text(file.path), *rest = text, *line;

	while ((line = strsep(&rest, "\n")) != NULL)
		if (*line)
			message_keep(strstr(line, "WARNING: ") || strstr(line, " without a lock") ?
				     LVM2_LOG_PRINT : level, line + strspn(line, " "));
	free(text);
	(void)close(file.fd);
}

/* For the words that liblvm2cmd cannot take. */
static int run_in_child(const struct args *words)
{
	struct memory_file out = memory_file_create(""), err = memory_file_create("");
	const struct process how = { PROCESS_FDS(STDIN_FILENO, out.fd, err.fd) };
	int status = -1;
	pid_t pid = -1;

	if (out.fd >= 0 && err.fd >= 0)
		pid = process_fork(how);
	if (!pid) {
		lvm_plain_exec(words->word);
		_exit(127);
	}
	if (pid > 0)
		(void)TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
	lines_keep(err, LVM2_LOG_ERROR);
	lines_keep(out, LVM2_LOG_PRINT);
	return WIFEXITED(status) ? WEXITSTATUS(status) : STOCK_FAILED;
}

/* Returns NULL if liblvm2cmd cannot take @words and @spare_count more. */
static char *line_of(const struct args *words, size_t spare_count)
{
	const char *bad_word;

	if (words->count + spare_count >= WORDS_MAX)
		return NULL;
	return lvm_here_line((const char *const *)words->word, words->count, &bad_word);
}

bool stock_can_ask(const struct args *words)
{
	char *line = line_of(words, 1);	/* a test run may get one more word */
	bool is_here = line;

	free(line);
	return is_here;
}

static int run_once(const char *primer, const struct args *words)
{
	char *line = line_of(words, 0);
	int code;

	stock_messages_free();
	if (!line)
		return run_in_child(words);
	/* Newer LVM prints reports through our libdevmapper, and keeps a log function of ours. */
	dm_log_with_errno_init(NULL);
	code = lvm_here_call(primer, line, message_keep, stock_messages_free);
	free(line);
	if (code != -ELIBACC)
		return code;
	fputs("  Cannot initialize the LVM library (liblvm2cmd).\n", stderr);
	return STOCK_FAILED;
}

int stock_run(const struct args *words, void (*row)(void *ctx, const char *line), void *ctx)
{
	ARGS_AUTO again = {};
	int code = commit_check_arm(words->word) ? run_once(NULL, words) : STOCK_FAILED;

	lock_proxy_stop();
	if (is_test_refused() && test_locks_start(words->word, &again)) {
		code = run_once(test_locks_primer(again.word[0]), &again);
		test_locks_stop();
	}
	if (row && code == STOCK_OK)
		stock_rows(row, ctx);
	return code;
}

int stock_run_quietly(const struct args *words)
{
	unsigned int verbose_count = stock.verbose_count;
	int code;

	stock.verbose_count = 0;
	code = run_once(NULL, words);
	stock.verbose_count = verbose_count;
	return code;
}

static void message_take(int level, const char *text)
{
	/* That is an effect of the options that a transaction adds. */
	if (!strstr(text, " lock in lvmlockd"))
		message_keep(level, text);
}

int stock_run_unlocked(const struct args *words)
{
	ARGS_AUTO again = {};
	int code;

	if (!test_locks_start(words->word, &again))
		return STOCK_FAILED;
	code = run_once(NULL, &again);
	test_locks_stop();
	return code;
}

int stock_run_by(lvm_exec_fn *exec, const struct args *words)
{
	struct cm_errmsg err;
	int r;

	stock_messages_free();
	r = exec((const char *const *)words->word, words->count, message_take, &err);
	if (r && !stock.message_count)
		message_take(LVM2_LOG_ERROR, err.text);
	return !r ? STOCK_OK : r == -EINVAL ? STOCK_INVALID : STOCK_FAILED;
}

void stock_observe(lvm_message_fn *observer)
{
	stock.observer = observer;
}

void stock_rows(void (*row)(void *ctx, const char *line), void *ctx)
{
	for (size_t i = 0; i < stock.message_count; i++)
		if (stock.message[i].level == LVM2_LOG_PRINT)
			row(ctx, stock.message[i].text);
}

bool stock_messages_hold(const char *text)
{
	for (size_t i = 0; i < stock.message_count; i++)
		if (strstr(stock.message[i].text, text))
			return true;
	return false;
}

/* Stock lvm prints its answers on stdout, errors and warnings on stderr; the library tells them
 * apart no more. */
/* LVM adds these to any allocation in a VG with a thin pool. It does not know that pools grow. */
static bool is_about_overcommitment(const char *text)
{
	return strstr(text, "Sum of all thin volume sizes") ||
	       strstr(text, "not turned on protection against thin pools") ||
	       strstr(text, "Set activation/thin_pool_autoextend_threshold");
}

static void message_print(const struct message *message)
{
	bool is_answer = message->level == LVM2_LOG_PRINT &&
			 strncmp(message->text, "WARNING: ", 9) != 0 &&
			 strncmp(message->text, "TEST MODE: ", 11) != 0;

	if (!is_about_overcommitment(message->text))
		fprintf(is_answer ? stdout : stderr, "  %s\n", message->text);
}

void stock_messages_print(enum stock_show show)
{
	for (size_t i = 0; i < stock.message_count; i++)
		if (show == STOCK_SHOW_ALL || stock.message[i].level <= LVM2_LOG_ERROR)
			message_print(&stock.message[i]);
}

void stock_messages_print_except(const char *const *skip, size_t skip_count)
{
	for (size_t i = 0; i < stock.message_count; i++) {
		bool is_skipped = false;

		for (size_t k = 0; k < skip_count; k++)
			is_skipped |= strstr(stock.message[i].text, skip[k]) != NULL;
		if (!is_skipped)
			message_print(&stock.message[i]);
	}
}
