/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/interview.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "tools/setup/luns.h"

#define SEPARATORS TEXT_BLANKS ","

struct interview {
	const char *text;	/* of the plan so far */
	struct plan nodes;	/* only these are set */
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

static void nodes_ask(struct interview *in, const char *site)
{
	unsigned int before = in->nodes.node_count;
	const char *names, *wrong;

	do {
		names = ask(in, site ? text_printf("Nodes in site %s", site) : "Nodes", NULL);
		wrong = NULL;
		in->nodes.node_count = before;
		TEXT_EACH_WORD(name, names, SEPARATORS) {
			if (!plan_is_host_name(name) || in->nodes.node_count == PLAN_NODES_MAX)
				wrong = name;
			else
				in->nodes.node[in->nodes.node_count++].name = name;
		}
		if (wrong)
			printf("\"%s\" cannot be a node.\n", wrong);
	} while (wrong);
	text_add(&in->text, "%s: %s\n", key_of("nodes", site), names);
}

static void luns_ask(struct interview *in, const char *question, const char *key)
{
	const char *paths, *wrong;

	do {
		paths = "";
		wrong = NULL;
		TEXT_EACH_WORD(word, ask(in, question, NULL), SEPARATORS) {
			char *end;
			unsigned long nr = strtoul(word, &end, 10);

			if (!*end && nr && nr <= in->lun_count)
				word = in->lun[nr - 1].path;
			if (*word != '/' || strstr(in->text, text_printf(" %s ", word)) ||
			    strstr(in->text, text_printf(" %s\n", word)))
				wrong = word;
			text_join(&paths, " ", word);
		}
		if (wrong)
			printf("%s is not in the list, or is taken.\n", wrong);
	} while (wrong);
	text_add(&in->text, "%s: %s\n", key, paths);
}

/* Returns false if Pacemaker fences, because it then also mounts the file systems. */
static bool fencing_ask(struct interview *in, bool has_sites)
{
	const char *agent = ask(in, "Fence agent, or heartbeat, or pacemaker",
				has_sites ? "heartbeat" : "fence_ipmilan");
	const char *arguments, *password;

	if (!strcmp(agent, "heartbeat")) {
		luns_ask(in, "Three small LUNs on three arrays for the heartbeat", "heartbeat");
		return true;
	}
	if (!strcmp(agent, "pacemaker")) {
		text_add(&in->text, "fence: pacemaker\n");
		return false;
	}
	arguments = ask(in, "Its arguments for all nodes, without the password",
			strcmp(agent, "fence_ipmilan") ? "" : "lanplus=1 username=admin");
	password = ask_hidden(in, "Its password");
	text_add(&in->text, "fence: %s %s%s%s\n", agent, arguments, *password ? " password=" : "",
		 password);
	EACH_OF(node, &in->nodes, node)
		text_add(&in->text, "fence %s: %s\n", node->name, ask(in, text_printf(
			 "Its arguments for %s, such as ip=ADDRESS", node->name), NULL));
	return true;
}

static const char *luns_list(struct interview *in)
{
	struct survey survey;
	const char *problems = survey_take(&in->nodes, &survey);

	if (!problems) {
		in->lun_count = luns_blank(&survey, in->nodes.node_count, &in->lun);
		printf("\n%s\n", luns_table(in->lun, in->lun_count));
	}
	survey_free(&survey);
	return problems;
}

const char *interview_plan(const char **problems)
{
	struct interview in = { .text = "" };
	const char *sites, *size;
	bool mounts;

	text_add(&in.text, "cluster: %s\n", ask(&in, "Name of the cluster", NULL));
	sites = ask(&in, "Names of the sites, if there are two", "");
	if (!*sites)
		nodes_ask(&in, NULL);
	TEXT_EACH_WORD(site, sites, SEPARATORS)
		nodes_ask(&in, site);
	if (in.nodes.node_count % 2 == 0) {
		const char *host = *sites ? ask(&in, "Quorum device in a third location", NULL) :
					    ask(&in, "Host for a quorum device, if any", "");

		if (*host)
			text_add(&in.text, "quorum-device: %s\n", host);
	}
	*problems = in.has_ended ? NULL : luns_list(&in);
	if (*problems)
		return NULL;
	if (!*sites)
		luns_ask(&in, "Numbers of the LUNs for the VG, from two arrays", "luns");
	TEXT_EACH_WORD(site, sites, SEPARATORS)
		luns_ask(&in, text_printf("Numbers of the LUNs in site %s", site),
			 key_of("luns", site));
	mounts = fencing_ask(&in, *sites);
	text_add(&in.text, "vg: %s\n", ask(&in, "Name of the VG", "vg"));
	size = mounts ? ask(&in, "Size of a GFS2 file system, if any, such as 100G", "") : "";
	if (*size)
		text_add(&in.text, "gfs2 data: %s %s\n", size,
			 ask(&in, "Its mount point", "/srv/data"));
	*problems = in.has_ended ? "the input has ended\n" : NULL;
	return *problems ? NULL : in.text;
}
