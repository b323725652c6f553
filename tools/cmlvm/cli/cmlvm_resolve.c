/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_resolve.h"

#include <langinfo.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include <libdevmapper.h>

#include "lib/lvm/lvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"

/* What follows the directory @dir in @path, or NULL. */
static const char *below(const char *path, const char *dir)
{
	size_t len;

	path += strspn(path, "/");
	dir += strspn(dir, "/");
	for (len = strlen(dir); len && dir[len - 1] == '/';)
		len--;
	if (strncmp(path, dir, len) != 0 || path[len] != '/')
		return NULL;
	return path + len + strspn(path + len, "/");
}

static bool name_copy(char name[VG_NAME_MAX], const char *from)
{
	return !strchr(from, '/') && snprintf(name, VG_NAME_MAX, "%s", from) < VG_NAME_MAX;
}

/* A single name goes to @path->vg, and leaves @path->lv empty. */
static bool path_split(const char *word, struct lv_path *path)
{
	const char *dev_dir = settings_string("devices/dir", "/dev");
	const char *rest = *word == '/' ? below(word, dev_dir) : NULL;
	const char *dm_name = rest ? below(rest, "mapper") : NULL;
	char *vg, *lv, *layer;
	bool is_valid;

	if (dm_name) {
		vg = cmlvm_strdup(dm_name);
		is_valid = dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) && !*layer;
	} else {
		vg = cmlvm_strdup(rest ? rest : word);
		lv = strchrnul(vg, '/');
		is_valid = !*lv || lv[strspn(lv, "/")];
		while (*lv == '/')
			*lv++ = '\0';
	}
	is_valid = is_valid && *vg && *vg != '@' && name_copy(path->vg, vg) &&
		   name_copy(path->lv, lv);
	free(vg);
	return is_valid;
}

bool resolve_vg(const char *word, char vg[VG_NAME_MAX])
{
	struct lv_path path;

	if (!word)
		word = getenv("LVM_VG_NAME");
	return word && path_split(word, &path) && !*path.lv && name_copy(vg, path.vg);
}

bool resolve_lv(const char *word, const char *vg, struct lv_path *path)
{
	if (strchr(word, '/'))
		return path_split(word, path) && *path->lv && (!vg || !strcmp(vg, path->vg));
	return *word && resolve_vg(vg, path->vg) && name_copy(path->lv, word);
}

bool resolve_is_same_device(const char *a, const char *b)
{
	struct stat first, second;

	if (!strcmp(a, b))
		return true;
	if (stat(a, &first) || stat(b, &second))
		return false;
	if (S_ISBLK(first.st_mode) && S_ISBLK(second.st_mode))
		return first.st_rdev == second.st_rdev;
	return first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

const char *resolve_pv_ranges(const char *word)
{
	if (*word == '@') /* a tag may contain colons */
		return word + strlen(word);
	while (*word && *word != ':')
		word += *word == '\\' && word[1] ? 2 : 1;
	return word;
}

/* Returns the device path of @word, without ranges and escapes; free() it. */
static char *resolve_pv_device(const char *word)
{
	char *device = cmlvm_strdup(word);

	device[resolve_pv_ranges(word) - word] = '\0';
	dm_unescape_colons_and_at_signs(device, NULL, NULL);
	return device;
}

bool resolve_pv_matches(const char *word, const char *pv_name, const char *pv_tags)
{
	char *device = resolve_pv_device(word);
	bool is_match = *word == '@' ? vg_tags_hold(pv_tags, device + 1) :
				       resolve_is_same_device(device, pv_name);

	free(device);
	return is_match;
}

const char *resolve_unknown_pv(const struct vg_model *model, const struct opts *opts)
{
	for (size_t i = 1; i < opts->positional_count; i++) {
		bool is_found = false;

		for_each_pv(pv, model)
			is_found |= resolve_pv_matches(opts->positional[i], pv->path,
						       vg_model_pv_tags(model, pv));
		if (!is_found)
			return opts->positional[i];
	}
	return NULL;
}

static char *escape(char *to, const char *from)
{
	for (; *from; from++) {
		if (*from == ':' || *from == '\\')
			*to++ = '\\';
		*to++ = *from;
	}
	return to;
}

void resolve_pv_emit(const char *device, const char *ranges, struct args *words)
{
	/* LVM names a PV that it cannot find as it was typed. */
	char *dir = *device == '/' || access(device, F_OK) ? NULL : getcwd(NULL, 0);
	char *word = cmlvm_alloc((dir ? strlen(dir) : 0) + strlen(device) + 1, 2), *end = word;

	if (dir)
		end = escape(escape(end, dir), "/");
	(void)escape(end, device);
	args_addf(words, "%s%s", word, ranges);
	free(word);
	free(dir);
}

void resolve_pv_forward(const char *word, struct args *words)
{
	char *device = resolve_pv_device(word);

	if (*word == '@')
		args_add(words, word);
	else
		resolve_pv_emit(device, resolve_pv_ranges(word), words);
	free(device);
}

void resolve_size_forward(const char *word, struct args *words)
{
	locale_t user = newlocale(LC_ALL_MASK, "", (locale_t)0);
	const char *radix = user ? nl_langinfo_l(RADIXCHAR, user) : ".";
	const char *point = strstr(word, radix);

	if (point)
		args_addf(words, "%.*s.%s", (int)(point - word), word, point + strlen(radix));
	else
		args_add(words, word);
	if (user)
		freelocale(user);
}

/* LVM looks at the first letter of a unit only. */
static bool size_scale(double number, char unit, uint64_t *bytes)
{
	static const char units[] = "bskmgtpeBSKMGTPE";
	static const double scale[] = { 1, 512, 0x1p10, 0x1p20, 0x1p30, 0x1p40, 0x1p50, 0x1p60 };
	const char *found = strchr(units, unit);
	double factor = found ? scale[(found - units) % 8] : 0;

	if (!found || number * factor >= 0x1p64 || (factor < 512 && (uint64_t)number % 512))
		return false;
	*bytes = (uint64_t)(number * factor) / 512 * 512;
	return true;
}

bool resolve_size(const char *word, char unit, uint64_t *bytes)
{
	locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	ARGS_AUTO text = {};
	bool is_valid;
	double number;
	char *end;

	if (!plain)
		return false;
	resolve_size_forward(word + (*word == '+' || *word == '-'), &text);
	number = strtod_l(text.word[0], &end, plain);
	if (*end)
		unit = *end;
	is_valid = strspn(text.word[0], "0123456789.") && end != text.word[0] &&
		   size_scale(number, unit, bytes);
	freelocale(plain);
	return is_valid;
}

uint64_t resolve_extents(const struct opts *opts, uint64_t extent_bytes)
{
	const char *size = opts_value(opts, "size"), *extents = opts_value(opts, "extents");
	uint64_t count;
	char *end;

	if (*(size ?: extents ?: "-") == '-')
		return 0;
	if (size)
		return resolve_size(size, 'm', &count) ? howmany(count, extent_bytes) : 0;
	count = strtoull(extents, &end, 10);
	return *end ? 0 : count;
}

/* liblvm2cmd takes no word with both kinds of quotes, and clvmd none with a tab or a newline. */
void resolve_config_forward(const char *text, struct args *words)
{
	bool is_plain = !strpbrk(text, "#\t\r\n") && !(strchr(text, '"') && strchr(text, '\''));
	char *line = is_plain ? NULL : lvm_settings_merge(text, "");

	args_add(words, line ?: text);
	free(line);
}
