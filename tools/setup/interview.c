/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/interview.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "tools/setup/apply.h"
#include "tools/setup/luns.h"

#define SEPARATORS TEXT_BLANKS ","

struct interview {
	const char *text;	/* of the plan so far */
	struct plan plan;	/* as read from that */
	const char *sites;	/* as words */
	struct survey survey;
	interview_try_fn *try_plan;
	struct blank_lun *lun;
	size_t lun_count;
	bool has_ended;		/* the input has, so every answer is "" */
};

/* Reads no further than the line, because ssh and ask_yes() share the input. */
static const char *line_read(struct interview *in)
{
	char line[1024], c = '\0';
	size_t len = 0;

	while (!in->has_ended && c != '\n') {
		in->has_ended = read(STDIN_FILENO, &c, 1) != 1;
		if (!in->has_ended && c != '\n' && len < sizeof(line))
			line[len++] = c;
	}
	return text_trim(text_part(line, len), TEXT_BLANKS "\r");
}

/* With a @preset of NULL, an answer is required. */
static const char *ask(struct interview *in, const char *question, const char *preset)
{
	while (!in->has_ended) {
		const char *answer;

		printf("%s%s: ", question, preset && *preset ? text_printf(" [%s]", preset) : "");
		(void)fflush(stdout);
		answer = line_read(in);
		if (*answer || preset)
			return *answer ? answer : preset;
	}
	return "";
}

/* Signals wait, so that the terminal gets its echo back. */
static const char *ask_hidden(struct interview *in, const char *question)
{
	struct termios visible, hidden;
	bool is_terminal = !tcgetattr(STDIN_FILENO, &visible);
	sigset_t signals, before;
	const char *answer;

	(void)sigemptyset(&signals);
	(void)sigaddset(&signals, SIGINT);
	(void)sigprocmask(SIG_BLOCK, &signals, &before);
	hidden = visible;
	hidden.c_lflag = (hidden.c_lflag & ~(tcflag_t)ECHO) | ECHONL;
	if (is_terminal)
		(void)tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
	answer = ask(in, question, "");
	if (is_terminal)
		(void)tcsetattr(STDIN_FILENO, TCSANOW, &visible);
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	return answer;
}

static const char *key_of(const char *key, const char *label)
{
	return label ? text_printf("%s %s", key, label) : key;
}

/* The numbers of lines mean nothing to someone who answers questions. */
static void problems_print(const char *problems)
{
	TEXT_EACH_LINE(line, problems)
		printf("%s\n", text_starts(line, "line ") && strstr(line, ": ") ?
		       strstr(line, ": ") + 2 : line);
}

/* Adds the line to the plan, or says what is wrong with it. */
static bool line_take(struct interview *in, const char *key, const char *value)
{
	const char *text = text_printf("%s%s: %s\n", in->text, key, value);
	struct cm_errmsg err;
	struct plan plan;

	if (in->has_ended)
		return true;
	if (plan_parse_lines(text, strlen(text), &plan, &err)) {
		problems_print(err.text);
		return false;
	}
	in->text = text;
	in->plan = plan;
	return true;
}

/* With a @preset of "", the line can be left out. */
static void line_ask(struct interview *in, const char *key, const char *question,
		     const char *preset)
{
	const char *answer;

	do
		answer = ask(in, question, preset);
	while (*answer && !line_take(in, key, answer));
}

static const char *rule_problem(struct interview *in, plan_check_fn *check)
{
	struct cm_errmsg err;

	return check(&in->plan, &err) ? text_printf("%s\n", err.text) : NULL;
}

/* ---- the parts: each asks its questions, and returns the problems of the answers together ---- */

static const char *nodes_ask(struct interview *in)
{
	const char *problems;

	in->sites = ask(in, "Names of the sites, if there are two", "");
	TEXT_EACH_WORD(site, in->sites, SEPARATORS)
		if (!plan_is_site_name(site))
			return text_printf("\"%s\" cannot be the name of a site\n", site);
	if (!*in->sites)
		line_ask(in, "nodes", "Nodes", NULL);
	TEXT_EACH_WORD(site, in->sites, SEPARATORS)
		line_ask(in, key_of("nodes", site), text_printf("Nodes in site %s", site), NULL);
	if (in->plan.node_count % 2 == 0)
		line_ask(in, "quorum-device", *in->sites ? "Quorum device in a third location" :
			 "Host for a quorum device, if any", *in->sites ? NULL : "");
	survey_free(&in->survey);
	problems = in->has_ended ? "" :
		   rule_problem(in, plan_check_nodes) ?: survey_take(&in->plan, &in->survey);
	if (problems)
		return problems;
	in->lun_count = luns_blank(&in->survey, in->plan.node_count, &in->lun);
	printf("\n%s\n", luns_table(in->lun, in->lun_count));
	return NULL;
}

static const struct blank_lun *lun_listed(const struct interview *in, const char *word)
{
	char *end;
	unsigned long nr = strtoul(word, &end, 10);

	for (size_t i = 0; in->lun && i < in->lun_count; i++)
		if (*end ? !strcmp(word, in->lun[i].path) : nr == i + 1)
			return &in->lun[i];
	return NULL;
}

/* Returns their paths as words. */
static const char *paths_ask(struct interview *in, const char *question)
{
	const char *paths, *wrong;

	do {
		paths = "";
		wrong = NULL;
		TEXT_EACH_WORD(word, ask(in, question, NULL), SEPARATORS) {
			const struct blank_lun *lun = lun_listed(in, word);

			if (!lun && (*word != '/' || !lun_named(&in->survey.node[0], word)))
				wrong = word;
			text_join(&paths, " ", lun ? lun->path : word);
		}
		if (wrong)
			printf("%s is not in the list.\n", wrong);
	} while (wrong);
	return paths;
}

static void paths_line_ask(struct interview *in, const char *key, const char *question)
{
	while (!line_take(in, key, paths_ask(in, question)))
		continue;
}

/* Two LUNs that were given as those of two arrays leave nothing to ask. */
static const char *array_names_ask(struct interview *in, const char *paths)
{
	bool is_pair = strchr(paths, ' ') && strchr(paths, ' ') == strrchr(paths, ' ');
	unsigned int nr = 0;

	if (is_pair)
		printf("Setup cannot identify their arrays. Make sure that they are different.\n");
	TEXT_EACH_WORD(path, paths, " ") {
		const char *name = is_pair ? text_printf("array%u", ++nr) :
			ask(in, text_printf("A name for the array of %s", path), NULL);

		if (!line_take(in, key_of("luns", name), path))
			return "";
	}
	return NULL;
}

/* Without sites, LUNs that do not name their arrays need names in the plan. */
static const char *plain_luns_ask(struct interview *in)
{
	const char *paths = paths_ask(in, "Numbers of the LUNs for the VG, from two arrays");
	bool needs_names = false, has_two = false;
	const char *first = NULL;

	TEXT_EACH_WORD(path, paths, " ") {
		const struct blank_lun *lun = lun_listed(in, path);

		needs_names |= !lun || !*lun->array;
		first = first ?: lun ? lun->array : NULL;
		has_two |= lun && !text_equal(lun->array, first);
	}
	if (needs_names)
		return array_names_ask(in, paths);
	if (!has_two)
		return "these LUNs are on one array, and a mirror needs two\n";
	return line_take(in, "luns", paths) ? NULL : "";
}

static const char *luns_ask(struct interview *in)
{
	const char *problems = *in->sites ? NULL : plain_luns_ask(in);

	TEXT_EACH_WORD(site, in->sites, SEPARATORS)
		paths_line_ask(in, key_of("luns", site),
			       text_printf("Numbers of the LUNs in site %s", site));
	return problems ?: rule_problem(in, plan_check_luns);
}

static void agent_ask(struct interview *in, const char *agent)
{
	const char *arguments, *password;

	do {
		arguments = ask(in, "Its arguments for all nodes, without the password",
				strcmp(agent, "fence_ipmilan") ? "" : "lanplus=1 username=admin");
		password = ask_hidden(in, "Its password");
	} while (!line_take(in, "fence", text_printf("%s %s%s%s", agent, arguments,
						     *password ? " password=" : "", password)));
	for (unsigned int i = 0; i < in->plan.node_count; i++)
		line_ask(in, key_of("fence", in->plan.node[i].name), text_printf(
			 "Its arguments for %s, such as ip=ADDRESS", in->plan.node[i].name), NULL);
}

static const char *fencing_try(struct interview *in)
{
	struct layout *layout = text_alloc(sizeof(*layout));
	struct steps steps;

	layout_begin(&in->plan, &in->survey, layout);
	steps = steps_of_fence_checks(layout);
	return layout->problems ?: apply_checks(&steps);
}

static const char *fencing_ask(struct interview *in)
{
	const char *agent = ask(in, "Fence agent, or heartbeat, or pacemaker",
				*in->sites ? "heartbeat" : "fence_ipmilan");
	const char *before = in->text;

	if (!line_take(in, "fence", agent))
		return "";
	if (in->plan.fencing != FENCING_PACEMAKER)
		in->text = before;
	if (in->plan.fencing == FENCING_HEARTBEAT)
		paths_line_ask(in, "heartbeat",
			       "Three small LUNs on three arrays for the heartbeat");
	else if (in->plan.fencing == FENCING_AGENT)
		agent_ask(in, agent);
	return in->has_ended ? NULL : rule_problem(in, plan_check_fencing) ?: fencing_try(in);
}

/* Pacemaker mounts the file systems of its cluster. */
static void gfs2_ask(struct interview *in)
{
	const char *size;

	while (in->plan.fencing != FENCING_PACEMAKER &&
	       *(size = ask(in, "Size of a GFS2 file system, if any, such as 100G or all", "")))
		if (line_take(in, "gfs2 data", text_printf("%s %s", size,
					ask(in, "Its mount point", "/srv/data"))))
			return;
}

/* An address would only be refused if a node cannot send mail. */
static void mail_ask(struct interview *in)
{
	for (unsigned int i = 0; i < in->plan.node_count && !in->has_ended; i++)
		if (!facts_program(&in->survey.node[i], "sendmail")) {
			printf("For mail about problems, install msmtp-mta or postfix on all "
			       "nodes, and add \"mail: ADDRESS\" to the plan.\n");
			return;
		}
	line_ask(in, "mail", "Address for mail about problems, if any", "");
}

/* The plan is complete now. What is still wrong may also be a matter of the nodes. */
static const char *volumes_ask(struct interview *in)
{
	const char *problems;

	line_ask(in, "vg", "Name of the VG", "vg");
	gfs2_ask(in);
	mail_ask(in);
	problems = in->has_ended ? NULL : in->try_plan(in->text);
	problems_print(problems);
	return problems && strchr("yY", *ask(in, "Answer these questions again? [y/n]", NULL)) ?
	       "" : NULL;
}

static void part_ask(struct interview *in, const char *(*part)(struct interview *in))
{
	const char *before = in->text, *problems;
	struct plan plan = in->plan;

	while (!in->has_ended && (problems = part(in)) && !in->has_ended) {
		problems_print(problems);
		in->text = before;
		in->plan = plan;
	}
}

const char *interview_plan(interview_try_fn *try_plan)
{
	struct interview in = { .text = "", .try_plan = try_plan };

	line_ask(&in, "cluster", "Name of the cluster", NULL);
	part_ask(&in, nodes_ask);
	part_ask(&in, luns_ask);
	part_ask(&in, fencing_ask);
	part_ask(&in, volumes_ask);
	survey_free(&in.survey);
	return in.has_ended ? NULL : in.text;
}
