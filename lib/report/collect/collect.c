/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/collect/collect.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "lib/report/facts/questions.h"

int section_read(struct node_facts *facts, enum fact_section section, struct cm_errmsg *err)
{
#define READER(id, member) member##_facts_read,
	static section_reader *const readers[] = { FACT_SECTIONS(READER) };

	return readers[section](facts, err);
}

int program_read(const char *const *argv, char **text, struct cm_errmsg *err)
{
	struct answer answer;

	ask_all(&(struct question){ .argv = argv }, &answer, 1, UINT_MAX);
	*text = answer.text;
	if (!answer.status)
		return 0;
	cm_err_set(err, "%s", answer_last_line(&answer));
	return answer.status == ASK_ABSENT ? -ECONNREFUSED : -EIO;
}

void text_free(char **text)
{
	free(*text);
}

const char *text_after(const char *text, const char *label)
{
	const char *at = text ? strstr(text, label) : NULL;

	if (!at)
		return "";
	at += strlen(label);
	return at + strspn(at, " \t");
}

void word_set(char *member, size_t bytes, const char *words, const char *key)
{
	size_t key_len = strlen(key), len;

	*member = '\0';
	for (; *words && !*member; words += len + (words[len] == ' ')) {
		len = strcspn(words, " ");
		if (len > key_len && !strncmp(words, key, key_len) && words[key_len] == '=')
			(void)snprintf(member, bytes, "%.*s", (int)(len - key_len - 1),
				       words + key_len + 1);
	}
}
