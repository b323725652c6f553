/* SPDX-License-Identifier: GPL-2.0-only */
/* kabi_legs.c - the log arguments that describe the legs (doc/internals/degraded.md). */
#include "lib/format/kabi.h"

#include <stdio.h>
#include <string.h>

/* Lower-case digits only: no sign, blank or prefix. */
static bool number_take(const char **pos, uint32_t base, uint32_t max, uint32_t *out)
{
	static const char digits[] = "0123456789abcdef";
	const char *start = *pos;
	uint64_t value = 0;

	for (;; (*pos)++) {
		const char *digit = memchr(digits, **pos, base);

		if (!digit)
			break;
		value = value * base + (uint64_t)(digit - digits);
		if (value > max)
			return false;
	}
	*out = (uint32_t)value;
	return *pos != start;
}

static bool text_take(const char **pos, const char *text)
{
	if (strncmp(*pos, text, strlen(text)) != 0)
		return false;
	*pos += strlen(text);
	return true;
}

static bool images_take(const char **pos, struct kabi_legs *legs)
{
	uint32_t count;

	if (legs->set.images || !number_take(pos, 10, LEG_IMAGES_MAX, &count) || count < 2)
		return false;
	legs->set.images = leg_bit(count) - 1;
	return true;
}

static bool ids_take(const char **pos, struct kabi_legs *legs)
{
	struct leg_set *set = &legs->set;
	uint32_t id;

	if (set->count)
		return false;
	do {
		if (set->count == LEGS_MAX || !number_take(pos, 16, UINT32_MAX, &id) || !id)
			return false;
		for (uint32_t nr = 0; nr < set->count; nr++)
			if (set->id[nr] == id)
				return false;
		set->id[set->count++] = id;
	} while (text_take(pos, ","));
	return true;
}

static bool log_take(const char **pos, struct kabi_legs *legs, uint32_t nr)
{
	struct kabi_dev *dev = &legs->log[nr];

	if (text_take(pos, "-"))
		return true;
	if (!number_take(pos, 10, 4095, &dev->major) || !text_take(pos, ":") ||
	    !number_take(pos, 10, 1048575, &dev->minor))
		return false;
	for_each_leg(other, legs->set.logs)
		if (legs->log[other].major == dev->major && legs->log[other].minor == dev->minor)
			return false;
	legs->set.logs |= leg_bit(nr);
	return true;
}

static bool logs_take(const char **pos, struct kabi_legs *legs)
{
	uint32_t nr = 0;

	if (legs->set.logs)
		return false;
	do {
		if (nr == LEGS_MAX || !log_take(pos, legs, nr))
			return false;
		nr++;
	} while (text_take(pos, ","));
	return true;
}

static bool layout_take(const char **pos, struct kabi_legs *legs)
{
	struct leg_layout *layout = &legs->layout;

	return !layout->legs && number_take(pos, 16, 0xff, &layout->legs) && text_take(pos, ",") &&
	       number_take(pos, 16, LEG_IMAGES_MAX - 1, &layout->source) && text_take(pos, ",") &&
	       number_take(pos, 16, 0xff, &layout->write_only) &&
	       !(layout->write_only & ~layout->legs) &&
	       (layout->legs & ~layout->write_only & leg_bit(layout->source));
}

int kabi_legs_parse_word(const char *word, struct kabi_legs *legs, struct cm_errmsg *err)
{
	static const struct {
		const char *name, *form;
		bool (*take)(const char **pos, struct kabi_legs *legs);
	} known[] = {
		{ "images=", "a number from 2 to 8", images_take },
		{ "ids=", "a list of distinct hex numbers above 0", ids_take },
		{ "logs=", "a list of distinct major:minor numbers and dashes", logs_take },
		{ "layout=", "<mask of legs>,<source leg>,<mask of write-only legs>", layout_take },
	};
	size_t len = strcspn(word, " ");
	const char *pos = word;

	for (size_t i = 0; i < CM_ARRAY_COUNT(known); i++) {
		if (!text_take(&pos, known[i].name))
			continue;
		if (known[i].take(&pos, legs) && pos == word + len)
			return 1;
		cm_err_set(err, "log argument \"%.*s\": must appear once, and be %s", (int)len,
			   word, known[i].form);
		return CM_E_KABI_ARGS;
	}
	return 0;
}

int kabi_legs_check(const struct kabi_ctr *ctr, struct cm_errmsg *err)
{
	const struct leg_set *set = &ctr->legs.set;

	if (!set->count && !leg_set_all(set) && !ctr->legs.layout.legs)
		return 0;
	if (!set->images || leg_set_all(set) != leg_bit(set->count) - 1)
		cm_err_set(err, "log arguments images=, ids= and logs= must name the same legs");
	else if (ctr->gen != LEG_TABLE_GEN)
		cm_err_set(err, "log argument ids= needs gen=%u", LEG_TABLE_GEN);
	else if (!ctr->dev[0] != !set->logs)
		cm_err_set(err, "log argument logs= must name %s",
			   ctr->dev[0] ? "the copies of a disk log" : "no device for a core log");
	else if (ctr->legs.layout.legs & ~set->images)
		cm_err_set(err, "log argument layout= names more legs than images=");
	else
		return 0;
	return CM_E_KABI_ARGS;
}

uint32_t kabi_legs_print(const struct kabi_legs *legs, char out[KABI_LEGS_BYTES])
{
	const char *end = out + KABI_LEGS_BYTES;
	const struct leg_set *set = &legs->set;

	out += snprintf(out, (size_t)(end - out), "images=%d", __builtin_popcount(set->images));
	for (uint32_t nr = 0; nr < set->count; nr++)
		out += snprintf(out, (size_t)(end - out), "%s%08x", nr ? "," : " ids=",
				set->id[nr]);
	for (uint32_t nr = 0; nr < set->count; nr++) {
		out += snprintf(out, (size_t)(end - out), "%s", nr ? "," : " logs=");
		if (set->logs & leg_bit(nr))
			out += snprintf(out, (size_t)(end - out), "%u:%u", legs->log[nr].major,
					legs->log[nr].minor);
		else
			out += snprintf(out, (size_t)(end - out), "-");
		CM_ASSERT(out < end);
	}
	if (!legs->layout.legs)
		return 3;
	snprintf(out, (size_t)(end - out), " layout=%x,%x,%x", legs->layout.legs,
		 legs->layout.source, legs->layout.write_only);
	return 4;
}
