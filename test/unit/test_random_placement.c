/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Plans random requests on random VGs, and compares the results with an exhaustive search.
 * CM_SEED selects other requests. A failure prints a row for named_cases[].
 *
 * The placement code and LVM's allocator are real; memory_vg.h lists what is replaced. Where the
 * product promises less than "no refusal if a placement exists", the request's function says why.
 */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "lib/edit/draft.h"
#include "lib/edit/mir_store.h"
#include "lib/mirror/store_budget.h"
#include "lib/mirror/vg_survey.h"
#include "test/lib/tap.h"
#include "test/unit/memory_vg.h"
#include "test/unit/placement_oracle.h"
#include "tools/cmlvm/types/mirror/cmlvm_new_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

enum kind { STORE, BUDGET, LARGEST, CREATE, CONVERT, EXTEND, EXTEND_NAMED, EXTEND_ALL, KIND_COUNT };

struct request {
	enum kind kind;
	int legs;		/* that the LV is to have */
	int extents;		/* of each new leg, or by which each grows */
	bool wants_log;		/* CONVERT: a new one */
};

struct outcome {
	bool is_refused;
	bool has_steps;		/* the planner has returned commands or a text */
	bool leaves_tags;
	struct demand demand;	/* what a result must satisfy */
	bool must_fit;		/* so a refusal is wrong */
	bool must_part_arrays;
	bool is_estimate;	/* nothing is placed in any case */
	bool may_fit;		/* otherwise an estimate must refuse */
};

static struct vg_lv lv_of(const struct small_vg *vg)
{
	return (struct vg_lv){
		.vg = "v", .lv = "m", .lock = VG_LOCK_DLM, .is_mirror = small_vg_legs(vg) > 1,
		.is_linear = small_vg_legs(vg) == 1, .is_core_log = !small_vg_logs(vg),
		.is_mirrored_log = small_vg_logs(vg) > 1,
	};
}

static struct demand demand_of(int legs, int first_leg, int extents)
{
	struct demand demand = { .legs = legs };

	for (int leg = first_leg; leg < legs; leg++)
		demand.extents[leg] = extents;
	return demand;
}

static bool exists_by_array(const struct small_vg *vg, struct demand demand)
{
	demand.by_array = true;
	return placement_exists(vg, &demand);
}

static struct small_vg without_lv(struct small_vg vg)
{
	for_each_small_pv(pv, &vg)
		for (char *extent = pv->extent; *extent; extent++)
			*extent = *extent == 'x' ? 'x' : '.';
	return vg;
}

/* The estimates count the free extents of offline PVs too. */
static struct small_vg all_online(struct small_vg vg)
{
	for_each_small_pv(pv, &vg)
		pv->is_offline = false;
	return vg;
}

/* ---- the requests ---- */

/*
 * Legs that fit on separate arrays are not joined on one to make room for their log copies: that
 * array's loss would take the data, which a slightly smaller mirror avoids.
 */
static struct outcome new_mirror_expect(const struct small_vg *vg, const struct request *request)
{
	struct outcome o = { .demand = demand_of(request->legs, 0, request->extents) };
	bool has_arrays = false, may_part_arrays;

	for_each_small_pv(pv, vg)
		for_each_small_pv(other, vg)
			has_arrays |= pv != other && pv->array && pv->array == other->array;
	o.demand.may_use_offline = true;
	may_part_arrays = has_arrays && exists_by_array(vg, o.demand);
	o.demand.has_log_copies = true;
	o.must_part_arrays = may_part_arrays;
	o.must_fit = may_part_arrays ? exists_by_array(vg, o.demand) :
				       placement_exists(vg, &o.demand);
	return o;
}

/* The linear LV becomes the mirrored store of a new snapshot, and may get other extents. */
static struct outcome store_plan(const struct small_vg *vg, const struct request *request)
{
	struct pv_arrays *arrays = pv_arrays_read(memory.model->text, "v");
	const struct small_vg empty = without_lv(*vg);
	struct outcome o = new_mirror_expect(&empty, request);
	char *text = NULL;
	int r = mir_edit_store(memory.model->text, "v", "m", (uint32_t)request->legs,
			       (struct spread_request){ .arrays = arrays }, &text,
			       &(struct cm_errmsg){});

	CM_ASSERT(!r || r == -ENOSPC);
	o.is_refused = r;
	o.has_steps = text;
	if (text)
		memory_vg_set(text);
	free(arrays);
	return o;
}

/* Would an extension of a store fit, or else a second leg and one extent for a log? */
static struct outcome budget_plan(const struct small_vg *vg, const struct request *request)
{
	struct store_budget *budget = store_budget_read(memory.model);
	struct mir *mir = vg_model_mir(memory.model, "m");
	struct mir_snapshot snapshot = { .store = mir->self, .mirror = mir->is_plain ? NULL : mir };
	struct outcome o = { .demand = demand_of(request->legs, mir->is_plain, request->extents),
			     .is_estimate = true };
	struct small_vg online = all_online(*vg);

	online.log_extents = 1;
	o.demand.has_single_log = mir->is_plain;
	o.may_fit = placement_exists(&online, &o.demand);
	o.must_fit = placement_exists(vg, &o.demand);
	if (mir->is_plain)
		o.is_refused = !store_budget_mirror(budget, &snapshot);
	else
		o.is_refused = !store_budget_extend(budget, &snapshot, (uint64_t)request->extents);
	mir_free(mir);
	free(budget);
	return o;
}

/* By definition, each leg of the largest mirror lies in one domain, with its log copy. */
static struct outcome largest_plan(const struct small_vg *vg, const struct request *request)
{
	int extents = request->extents + vg->log_extents;
	struct outcome o = { .demand = demand_of(request->legs, 0, extents), .is_estimate = true };
	const struct small_vg online = all_online(*vg);
	struct vg_survey survey;

	o.demand.has_one_domain_each = true;
	o.must_fit = o.may_fit = placement_exists(&online, &o.demand);
	CM_ASSERT(!vg_survey_from_tree(memory.model->tree, "v", &survey, &(struct cm_errmsg){}));
	o.is_refused = vg_survey_largest(&survey, (uint32_t)request->legs) <
		       (uint64_t)request->extents;
	vg_survey_free(&survey);
	return o;
}

static struct outcome create_plan(const struct small_vg *vg, const struct request *request)
{
	ARGS_AUTO words = args_of("lvcreate", "--mirrorlog=mirrored", "--name=m", "v");
	struct outcome o = new_mirror_expect(vg, request);
	struct vg_lv lv = { .vg = "v", .lock = VG_LOCK_DLM };
	struct opts opts;

	args_addf(&words, "--mirrors=%d", request->legs - 1);
	args_addf(&words, "--extents=%d", request->extents);
	opts_parse(opt_defs_of("lvcreate"), words.word, &opts);
	o.is_refused = new_mirror_create(&(struct new_mirror){
		.lv = &lv, .opts = &opts, .copies = LOG_COPIES_NEEDED }) != STOCK_OK;
	opts_free(&opts);
	return o;
}

/* As clvmd does, this runs the commands, adopts the LVs, and adds log copies if there is room. */
static void steps_run(const struct small_vg *vg, const struct newlegs *new)
{
	struct log_request log = { .is_new = new->log.count };
	ARGS_AUTO command = {};
	struct draft d;
	int r;

	for (size_t i = 0; i <= new->make.count; i++) {
		if (i < new->make.count && strcmp(new->make.word[i], ";") != 0) {
			args_add(&command, new->make.word[i]);
			continue;
		}
		if (memory_vg_run(&command) != STOCK_OK)
			return;
		args_free(&command);
	}
	CM_ASSERT(!draft_open(&d, memory.model->text, "v", "m"));
	CM_ASSERT(!d.mir->is_plain || !DRAFT_EDIT(&d, mir_edit_wrap, SMALL_REGION_SECT));
	CM_ASSERT(!DRAFT_EDIT(&d, mir_edit_adopt, (const char *const *)new->leg.word,
			      (uint32_t)new->leg.count, log.is_new ? *new->log.word : NULL));
	if (!log.is_new)
		log.old_leg_count = (uint32_t)small_vg_legs(vg);
	r = log.is_new || small_vg_logs(vg) > 1 ? DRAFT_EDIT(&d, mir_edit_log_copies, &log) : 0;
	CM_ASSERT(!r || r == -ENOSPC);
	memory_vg_set(cmlvm_strdup(d.text));
	draft_close(&d);
}

static struct outcome convert_plan(const struct small_vg *vg, const struct request *request)
{
	int old_legs = small_vg_legs(vg), extents = small_vg_count(vg, '0');
	struct outcome o = { .demand = demand_of(request->legs, old_legs, extents) };
	struct opts opts = { .positional = (const char *[]){ "v/m" }, .positional_count = 1 };
	struct vg_lv lv = lv_of(vg);
	struct newlegs new;
	struct legs legs;

	o.demand.has_single_log = request->wants_log;
	o.must_fit = placement_exists(vg, &o.demand);
	o.must_part_arrays = exists_by_array(vg, o.demand);
	CM_ASSERT(legs_read(&lv, &opts, &legs) == STOCK_OK);
	legs.region_bytes = SMALL_REGION_SECT * 512ULL;
	o.is_refused = newlegs_plan(&lv, &legs, (unsigned int)(request->legs - old_legs),
				    request->wants_log, &opts, &new) != STOCK_OK;
	o.has_steps = new.make.count || new.leg.count || new.log.count;
	if (!o.is_refused)
		steps_run(vg, &new);
	newlegs_free(&new);
	legs_free(&legs);
	return o;
}

/* Frees @words. No tag may remain, and a refusal must not have changed the metadata at all. */
static struct outcome extension_run(const struct small_vg *vg, const struct request *request,
				    struct args words)
{
	struct outcome o = { .demand = demand_of(request->legs, 0, request->extents) };
	char *before = cmlvm_strdup(memory.model->text);
	ARGS_AUTO command = args_of("lvextend");
	struct vg_lv lv = lv_of(vg);
	struct opts opts;

	for_each_small_pv(pv, vg)
		o.demand.may_use_offline |= pv->is_offline && strchr(pv->extent, '1');
	o.must_fit = placement_exists(vg, &o.demand);
	o.must_part_arrays = exists_by_array(vg, o.demand);
	opts_parse(opt_defs_of("lvextend"), words.word, &opts);
	o.is_refused = spread_confine(&lv, &opts);
	opts_emit_without(&opts, "", &command);
	opts_emit_positional(&opts, 0, &command);
	o.is_refused = o.is_refused || memory_vg_run(&command) != STOCK_OK;
	o.has_steps = strcmp(before, memory.model->text) != 0;
	spread_release(&lv, &opts);
	for_each_pv(pv, memory.model)
		for (const char *tag = vg_model_pv_tags(memory.model, pv);
		     (tag = strstr(tag, "cmirror_")); tag++)
			o.leaves_tags |= strncmp(tag, "cmirror_offline", 15) != 0;
	opts_free(&opts);
	args_free(&words);
	free(before);
	return o;
}

static struct outcome extend_plan(const struct small_vg *vg, const struct request *request)
{
	struct args words = args_of("lvextend", "v/m");

	args_addf(&words, "--extents=+%d", request->extents);
	return extension_run(vg, request, words);
}

/* The unallocatable PVs become allocatable, and the command names only the others. */
static struct outcome extend_named_plan(const struct small_vg *vg, const struct request *request)
{
	struct args words = args_of("lvextend", "v/m");
	struct small_vg opened = *vg;

	args_addf(&words, "--extents=%d", small_vg_count(vg, '0') + request->extents);
	for (int nr = vg->pv_count; nr--;) {
		if (!vg->pv[nr].is_closed)
			args_add(&words, small_pv_path[nr]);
		opened.pv[nr].is_closed = false;
	}
	/* Without any name, LVM would use them all. */
	memory_vg_load(words.count > 3 ? &opened : vg);
	return extension_run(vg, request, words);
}

/* A percentage is an upper limit, so any size will do. */
static struct outcome extend_all_plan(const struct small_vg *vg, const struct request *request)
{
	const struct request least = { .legs = request->legs, .extents = 1 };
	struct outcome o = extension_run(vg, &least,
					 args_of("lvextend", "v/m", "--extents=+100%FREE"));
	struct small_vg after = *vg;
	int extents;

	CM_ASSERT(small_vg_read(&after, memory.model->text));
	extents = small_vg_count(&after, '0') - small_vg_count(vg, '0');
	o.is_refused |= !extents;
	o.demand = demand_of(request->legs, 0, MAX(extents, 1));
	o.must_part_arrays = exists_by_array(vg, o.demand);
	return o;
}

static const struct {
	const char *word, *name;
	struct outcome (*plan)(const struct small_vg *vg, const struct request *request);
	int count;
} kinds[KIND_COUNT] = {
	[STORE] = { "STORE", "mirrored stores", store_plan, 1000 },
	[BUDGET] = { "BUDGET", "budgets of stores", budget_plan, 1000 },
	[LARGEST] = { "LARGEST", "largest mirrors", largest_plan, 500 },
	[CREATE] = { "CREATE", "new mirrors", create_plan, 120 },
	[CONVERT] = { "CONVERT", "further legs and logs", convert_plan, 100 },
	[EXTEND] = { "EXTEND", "extensions", extend_plan, 100 },
	[EXTEND_NAMED] = { "EXTEND_NAMED", "extensions on named PVs", extend_named_plan, 50 },
	[EXTEND_ALL] = { "EXTEND_ALL", "extensions by 100%FREE", extend_all_plan, 50 },
};

static bool needs_lvm(enum kind kind)
{
	return kind >= CREATE;
}

/* ---- the properties; each function returns the one that is violated, or NULL ---- */

static bool legs_are_apart(const struct small_vg *vg, bool by_array)
{
	for_each_small_pv(pv, vg)
		for_each_small_pv(other, vg)
			for (int leg = 0; leg < SMALL_LEGS_MAX; leg++)
				if (small_pvs_are_shared(pv, other, by_array) &&
				    strchr(pv->extent, '0' + leg) &&
				    strpbrk(other->extent, &"012"[leg + 1]))
					return false;
	return true;
}

static const char *extents_check(const struct small_vg *before, const struct small_vg *after,
				 const struct demand *demand)
{
	for (int nr = 0; nr < after->pv_count; nr++) {
		const struct small_pv *pv = &before->pv[nr];

		for (size_t i = 0; pv->extent[i]; i++) {
			char old = pv->extent[i], new = after->pv[nr].extent[i];

			if (old != new && (strchr("x012", old) || new == 'x'))
				return "an LV has moved, or a temporary one is left";
			if (old != '.' || new == '.')
				continue;
			if (pv->is_closed)
				return "an unallocatable PV has got extents";
			if (pv->is_offline && (!demand->may_use_offline || new == '0'))
				return "an offline PV has got extents";
		}
	}
	for (int leg = 0; leg < demand->legs; leg++)
		if (small_vg_count(after, (char)('0' + leg)) !=
		    small_vg_count(before, (char)('0' + leg)) + demand->extents[leg])
			return "a leg has the wrong size";
	return NULL;
}

static const char *logs_check(const struct small_vg *vg, const struct demand *demand)
{
	int logs = small_vg_logs(vg);

	if (logs < (demand->has_log_copies ? demand->legs : demand->has_single_log))
		return "a log or a log copy is lacking";
	for (int nr = 0; nr < logs; nr++) {
		if (small_vg_count(vg, (char)('a' + nr)) < vg->log_extents)
			return "a log is too small";
		for_each_small_pv(pv, vg)
			if (logs > 1 && strchr(pv->extent, 'a' + nr) &&
			    !strchr(pv->extent, '0' + nr))
				return "a log copy is not beside its leg";
	}
	return NULL;
}

static const char *outcome_check(const struct small_vg *before, const struct small_vg *after,
				 const struct request *request, const struct outcome *o)
{
	const struct small_vg start = request->kind == STORE ? without_lv(*before) : *before;
	bool has_changed = memcmp(before->pv, after->pv, sizeof(after->pv)) != 0;

	if (o->is_refused && (o->has_steps || has_changed))
		return "a refusal has steps";
	if (o->leaves_tags)
		return "a temporary tag is left";
	if (o->is_refused)
		return o->must_fit ? "refused, although a placement exists" : NULL;
	if (o->is_estimate)
		return o->may_fit ? NULL : "admitted, although no placement exists";
	if (!legs_are_apart(after, false))
		return "two legs share a PV or a domain";
	if (o->must_part_arrays && !legs_are_apart(after, true))
		return "two legs share an array without need";
	return extents_check(&start, after, &o->demand) ?: logs_check(after, &o->demand);
}

/* ---- running them ---- */

static void failure_print(const struct small_vg *before, const struct small_vg *after,
			  const struct request *request, const char *violated)
{
	printf("# %s:\n#   { %s, %d, %d, %s }, %d, \"", violated, kinds[request->kind].word,
	       request->legs, request->extents, request->wants_log ? "true" : "false",
	       before->log_extents);
	small_vg_print(before, stdout);
	printf("\"\n#   result: ");
	small_vg_print(after, stdout);
	putchar('\n');
}

/* MISSED is a refusal where a placement exists, but the product does not promise to find it. */
enum verdict { PLACED, REFUSED, MISSED, WRONG };

static enum verdict request_run(const struct small_vg *vg, const struct request *request)
{
	FILE *real_stderr = stderr;
	struct small_vg after = *vg;
	const char *violated;
	struct outcome o;
	char *messages;
	size_t size;

	memory_vg_load(vg);
	stderr = open_memstream(&messages, &size);
	CM_ASSERT(stderr);
	o = kinds[request->kind].plan(vg, request);
	(void)fclose(stderr);
	stderr = real_stderr;
	CM_ASSERT(memory.model);
	violated = small_vg_read(&after, memory.model->text) ?
		   outcome_check(vg, &after, request, &o) : "an extent is used twice";
	if (violated) {
		failure_print(vg, &after, request, violated);
		for (char *rest = messages, *line; (line = strsep(&rest, "\n")) && *line;)
			printf("# %s\n", line);
	}
	free(messages);
	if (violated)
		return WRONG;
	if (!o.is_refused)
		return PLACED;
	after = request->kind == STORE ? without_lv(*vg) : *vg;
	return placement_exists(&after, &o.demand) ? MISSED : REFUSED;
}

/* Most sizes are near the largest that fits, where a wrong choice matters. 0 is no choice. */
static int extents_choose(uint64_t *state, const struct small_vg *vg, int legs)
{
	struct demand demand = demand_of(legs, 0, 1);
	int largest = 0;

	while (placement_exists(vg, &demand))
		demand = demand_of(legs, 0, ++largest + 1);
	if (!random_between(state, 0, 7))
		return random_between(state, 1, largest + 1);
	largest -= random_between(state, 0, 1 + vg->log_extents);
	return MAX(largest, 0);
}

/* Adds the LV that the request needs. Returns false if the VG does not suit the request. */
static bool request_choose(uint64_t *state, struct small_vg *vg, struct request *request)
{
	int legs = random_between(state, 2, vg->pv_count > 2 ? 3 : 2), old_legs = 1;
	int logs = (int[]){ 0, 1, legs }[random_between(state, 0, 2)];
	bool grows = request->kind >= EXTEND || (request->kind == BUDGET && logs);
	int extents;

	request->legs = request->kind == BUDGET && !grows ? 2 : legs;
	if (grows && !small_vg_add_random_lv(vg, state, legs, random_between(state, 1, 8), logs))
		return false;
	extents = request->extents = extents_choose(state, vg, request->legs);
	/* An extension needs no room for a log, so it would hardly ever be too large. */
	if (extents && request->kind >= EXTEND)
		request->extents += random_between(state, 0, 1);
	if (!extents || grows || request->kind == CREATE || request->kind == LARGEST)
		return extents;
	if (request->kind == CONVERT && random_between(state, 0, 1))
		old_legs = random_between(state, 2, legs);
	logs = old_legs == 1 || old_legs == legs ? 0 : MIN(logs, old_legs);
	request->wants_log = request->kind == CONVERT && !logs &&
			     (old_legs == legs || random_between(state, 0, 3));
	return small_vg_add_random_lv(vg, state, old_legs, extents, logs);
}

static void kind_test(enum kind kind, uint64_t seed)
{
	uint64_t state = (seed * 16 + kind) << 32;
	int verdicts[WRONG + 1] = {}, count = kinds[kind].count;

	for (int done = 0; done < count && verdicts[WRONG] < 5;) {
		/* The shadow VG needs new loop devices for each new number of PVs. */
		int pv_count = 2 + done * (SMALL_PVS_MAX - 1) / count;
		struct small_vg vg = small_vg_random(&state, pv_count);
		struct request request = { .kind = kind };

		if (!request_choose(&state, &vg, &request))
			continue;
		verdicts[request_run(&vg, &request)]++;
		done++;
	}
	OK(!verdicts[WRONG] && verdicts[PLACED] > count / 20 &&
	   (kind > EXTEND || verdicts[REFUSED] + verdicts[MISSED] > count / 20),
	   "%s with CM_SEED=%" PRIu64 ": %d fit, %d cannot fit, %d are missed", kinds[kind].name,
	   seed, verdicts[PLACED], verdicts[REFUSED], verdicts[MISSED]);
}

static const struct named_case {
	const char *name;
	enum verdict verdict;
	struct request request;
	int log_extents;
	const char *picture;
} named_cases[] = {
	{ "the largest domains are not the ones to combine", PLACED,
	  { STORE, 2, 8, false }, 1, ":0000000 :0.... :.... :.." },
	{ "a store leaves room for a log copy of several extents", PLACED,
	  { STORE, 2, 4, false }, 2, "A:0000. A:... B:......" },
	{ "a log copy does not need a further PV of two extents", PLACED,
	  { STORE, 2, 4, false }, 1, "A:0000 A:. B:....." },
	{ "a leg takes a further domain for its log copy", PLACED,
	  { STORE, 2, 4, false }, 1, "A:0000 B:..... C:.." },
	{ "new legs that LVM has crossed are parted, also without domains", PLACED,
	  { CREATE, 2, 9, false }, 1, ":....... :xx :..x.. :.........x.x...." },
	{ "and refused if they cannot be", REFUSED,
	  { CREATE, 2, 10, false }, 1, ":.. :................ :...x....xx." },
	{ "a new leg leaves the PV that LVM has filled, also without domains", PLACED,
	  { CREATE, 2, 4, false }, 1, ":....... :. :xx...." },
	{ "new legs are placed where LVM's allocator gives up", PLACED,
	  { CREATE, 2, 21, false }, 1,
	  ":......... p:...... q:.....xx. p:.......... p:. q:............" },
	{ "the first of two further legs leaves room for the second", PLACED,
	  { CONVERT, 3, 8, true }, 2,
	  "r:.x...x.... :..... p:... r:00000000..... p-!:.....xx....x." },
	{ "and both leave room for the log", PLACED,
	  { CONVERT, 3, 13, true }, 3,
	  "B:........x...xx.. :..xxxx.......... A:......... C:000000000xx.. C:0000" },
	{ "no leg grows onto the PV of another, also without domains", PLACED,
	  { EXTEND, 2, 4, false }, 1, ":1b..... !:0a....... :xxx.........x..." },
	{ "nor within one array", PLACED,
	  { EXTEND, 2, 4, false }, 1, "r:11111b.... r:00000a r:...." },
	{ "the first leg moves on to an empty PV while the second stays", PLACED,
	  { EXTEND, 2, 4, false }, 1, ":00a :11b........ :.........." },
	{ "also to a further domain", PLACED,
	  { EXTEND, 2, 4, false }, 1, "A:00a. B:11b........ C:.........." },
	{ "and with three legs", PLACED,
	  { EXTEND, 3, 2, false }, 1, ":00a... :11b :22c....... :...." },
	{ "a leg grows in the domain where it ends", PLACED,
	  { EXTEND, 2, 2, false }, 1, "C:1111.... B:.xx.......... :000 B:. B:0" },
	{ "a leg that needs two further PVs gets them", PLACED,
	  { EXTEND, 2, 6, false }, 1, ":00a :11b...... :... :..." },
	{ "also where LVM would find no room", PLACED,
	  { EXTEND, 2, 4, false }, 1, ":00a :11b :.x.x.x. :.. :.." },
	{ "and while the other leg is offline", PLACED,
	  { EXTEND, 2, 4, false }, 1, ":00a -:11b.... :.. :.." },
	{ "an extension that cannot keep the legs apart changes nothing", REFUSED,
	  { EXTEND, 2, 4, false }, 1, "p:00a p:11b...... q:.. q:." },
	{ "the store's first leg leaves the larger domain to the second", PLACED,
	  { BUDGET, 2, 4, false }, 1, ":00... :11 :.... :." },
};

static void named_case_test(const struct named_case *c)
{
	const struct small_vg vg = small_vg_parse(c->picture, c->log_extents);

	IS_INT(request_run(&vg, &c->request), c->verdict, "%s", c->name);
}

int main(void)
{
	uint64_t seed = strtoull(getenv("CM_SEED") ?: "1", NULL, 10);
	struct cm_errmsg err;
	bool has_lvm = memory_vg_open(&err);

	if (!has_lvm)
		SKIP("placement by LVM", err.text);
	for (size_t i = 0; i < CM_ARRAY_COUNT(named_cases); i++)
		if (has_lvm || !needs_lvm(named_cases[i].request.kind))
			named_case_test(&named_cases[i]);
	for (enum kind kind = 0; kind < KIND_COUNT; kind++)
		if (has_lvm || !needs_lvm(kind))
			kind_test(kind, seed);
	memory_vg_close();
	return tap_done();
}
