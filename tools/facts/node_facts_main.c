/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * node-facts VERSION SECTIONS PATIENCE_MS: the program behind node_facts_ask(). Its standard input
 * is the file that receives the struct node_facts.
 *
 * It is a program of its own because corosync's libraries would slow every start of cmirrorctl.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/report/collect/collect.h"
#include "lib/report/facts/questions.h"

#define EXIT_USAGE 2

static struct node_facts *facts;

static int section_answer(unsigned int section)
{
	struct cm_errmsg err = { "" };
	int r = section_read(facts, section, &err);

	node_facts_note(facts, section, r, err.text);
	return r != 0;
}

/* A reader that has not ended may have left a part of its section. */
static bool section_finish(enum fact_section section, const struct answer *answer)
{
	struct section_place place = section_place(section);

	if (answer->status == ASK_STUCK)
		node_facts_note(facts, section, -ETIMEDOUT, NULL);
	else if (facts->status[section].state == FACT_UNASKED)
		node_facts_note(facts, section, -EIO, answer_last_line(answer));
	return fact_is_known(facts, section) ||
	       !fallocate(STDIN_FILENO, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
			  (off_t)place.offset, (off_t)place.bytes);
}

static bool sections_collect(uint32_t sections, unsigned int patience_ms)
{
	struct question question[SECTION_COUNT] = {};
	struct answer answer[SECTION_COUNT];
	bool is_whole = true;
	size_t count = 0;

	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		if (sections >> section & 1)
			question[count++] = (struct question){ .look = section_answer,
							       .argument = section };
	ask_all(question, answer, count, patience_ms);
	for (size_t i = 0; i < count; i++) {
		is_whole &= section_finish(question[i].argument, &answer[i]);
		free(answer[i].text);
	}
	return is_whole;
}

int main(int argc, char **argv)
{
	unsigned int patience_ms;
	uint32_t sections;
	struct stat file;

	/* A daemon of another release may still run, and has another struct. */
	if (argc != 4 || strcmp(argv[1], CM_VERSION) != 0 || fstat(STDIN_FILENO, &file) ||
	    file.st_size != sizeof(*facts)) {
		(void)fputs("node-facts: only cmirror " CM_VERSION " can run it\n", stderr);
		return EXIT_USAGE;
	}
	sections = (uint32_t)strtoul(argv[2], NULL, 10);
	patience_ms = (unsigned int)strtoul(argv[3], NULL, 10);
	facts = mmap(NULL, sizeof(*facts), PROT_READ | PROT_WRITE, MAP_SHARED, STDIN_FILENO, 0);
	if (facts == MAP_FAILED)
		return EXIT_FAILURE;
	facts->is_patient = true;
	/* Beside the others, the view could miss its deadline. */
	return !sections_collect(sections & ~SECTION_BIT(VIEW), patience_ms) ||
	       !sections_collect(sections & SECTION_BIT(VIEW), patience_ms);
}
