/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/node_report.h"

#include <stdlib.h>
#include <string.h>

#include "lib/report/overview/overview.h"

/* These fill the array @member of @owner by @decode, from a JSON array or object. */
#define DECODE_ARRAY(mem, owner, member, array, decode) \
	do { \
		POOL_ARRAY(mem, (owner)->member, json_array_size(array)); \
		DOC_EACH(from, array) \
			(owner)->member[(owner)->member##_count++] = decode(mem, from); \
	} while (0)
#define DECODE_OBJECT(mem, owner, member, object, decode) \
	do { \
		POOL_ARRAY(mem, (owner)->member, json_object_size(object)); \
		DOC_EACH_MEMBER(from, object) \
			(owner)->member[(owner)->member##_count++] = \
				decode(mem, DOC_KEY(from), from); \
	} while (0)

void *pool_zeros(struct dm_pool *mem, size_t bytes)
{
	void *memory = mem ? dm_pool_zalloc(mem, bytes + 1) : NULL;

	CM_ASSERT(memory);	/* as in doc.h */
	return memory;
}

/* ---- words ---- */

static const char *const reach_words[REACH_END] = {
	"unknown", "ok", "unused", "unreachable", "hung", "partial",
};

/* Returns @count for any other word. */
static unsigned int word_number(const char *word, const char *const *words, unsigned int count)
{
	unsigned int nr = 0;

	while (nr < count && strcmp(word, words[nr]) != 0)
		nr++;
	return nr;
}

const char *reach_word(enum reach reach)
{
	return reach_words[reach];
}

enum leg_standing leg_standing_of(const char *word)
{
	static const char *const words[STANDING_OTHER] = {
		"current", "inactive", "unknown", "stale", "rebuilding", "syncing", "failed",
		"offline", "diverged",
	};

	return word_number(word, words, STANDING_OTHER);
}

enum lv_health lv_health_of(const char *word)
{
	static const char *const words[LV_OTHER] = {
		"unknown", "inactive", "invalid", "resyncing", "paused", "stopped", "node-lost",
		"no-quorum",
	};

	return word_number(word, words, LV_OTHER);
}

static const char *text_or_null(const json_t *doc, const char *key)
{
	return json_string_value(doc_get(doc, key));
}

static const char *string_decode(struct dm_pool *, const json_t *doc)
{
	return doc_string(doc);
}

static struct strings strings_decode(struct dm_pool *mem, const json_t *array)
{
	struct strings strings = {};

	DECODE_ARRAY(mem, &strings, item, array, string_decode);
	return strings;
}

/* ---- VGs ---- */

static enum reach reach_decode(const json_t *pv)
{
	return word_number(doc_text(pv, "reach"), reach_words, REACH_END) % REACH_END;
}

static struct reported_pv pv_decode(struct dm_pool *, const char *uuid, const json_t *doc)
{
	return (struct reported_pv){
		.doc = doc, .uuid = uuid, .ids = doc_text(doc, "ids"),
		.device = text_or_null(doc, "device"), .domain = text_or_null(doc, "domain"),
		.reach = reach_decode(doc),
		.is_late = doc_is(doc, "reach", "unknown"), .is_offline = doc_flag(doc, "offline"),
		.is_marked_missing = doc_flag(doc, "marked_missing"),
		.has_two_domains = doc_flag(doc, "two_domains"),
		.lacks_metadata = doc_flag(doc, "lacks_metadata"),
		.has_damaged_metadata = doc_flag(doc, "damaged_metadata"),
	};
}

static struct plain_set plain_set_decode(struct dm_pool *mem, const json_t *doc)
{
	struct plain_set set = {
		.raid = doc_text(doc, "raid"), .needed = doc_number(doc, "needed"),
		.first_image = doc_number(doc, "first_image"),
	};

	DECODE_ARRAY(mem, &set, part, doc_get(doc, "parts"), strings_decode);
	return set;
}

static struct plain_group plain_group_decode(struct dm_pool *mem, const json_t *doc)
{
	struct plain_group group = { .names = strings_decode(mem, doc_get(doc, "names")) };

	DECODE_ARRAY(mem, &group, set, doc_get(doc, "sets"), plain_set_decode);
	return group;
}

static struct reported_vg vg_decode(struct dm_pool *mem, const char *uuid, const json_t *doc)
{
	struct reported_vg vg = {
		.doc = doc, .uuid = uuid, .name = doc_text(doc, "name"),
		.seqno = doc_number(doc, "seqno"), .used_percent = doc_number(doc, "used_percent"),
		.fence_after_s = (uint32_t)doc_number(doc, "fence_after"),
		.is_outdated = doc_flag(doc, "is_outdated"),
		.is_nearly_full = doc_flag(doc, "is_nearly_full"),
		.domains = doc_get(doc, "domains"),
		.accepted_setup = doc_get(doc, "accepted_setup"),
		.exempt = doc_get(doc, "exempt"), .bare_stores = doc_get(doc, "bare_stores"),
		.active = doc_get(doc, "active"), .accepted = doc_get(doc, "accepted"),
		.raid = doc_get(doc, "raid"),
	};

	DECODE_OBJECT(mem, &vg, pv, doc_get(doc, "pvs"), pv_decode);
	DECODE_ARRAY(mem, &vg, plain, doc_get(doc, "plain"), plain_group_decode);
	return vg;
}

bool vg_accepts(const struct reported_vg *vg, const char *lv, enum finding_id id)
{
	return set_has(doc_get(vg->accepted, lv), finding_kind(id));
}

const char *vg_raid_health(const struct reported_vg *vg, const char *lv)
{
	return doc_text(vg->raid, lv);
}

static struct known_vg known_vg_decode(struct dm_pool *, const char *uuid, const json_t *doc)
{
	return (struct known_vg){
		.uuid = uuid, .name = text_or_null(doc, "name"),
		.age_ms = doc_number(doc, "age_ms"),
		.is_missing = doc_flag(doc, "missing"), .unseen = doc_get(doc, "unseen"),
	};
}

/* ---- LVs ---- */

static struct reported_leg leg_decode(struct dm_pool *mem, const json_t *doc)
{
	static const char *const roles[ROLE_DATA] = { "log", "move" };

	return (struct reported_leg){
		.doc = doc, .state = text_or_null(doc, "state"),
		.role = word_number(doc_text(doc, "role"), roles, ROLE_DATA),
		.pvs = strings_decode(mem, doc_get(doc, "pvs")),
	};
}

static void lv_states_decode(struct dm_pool *mem, struct reported_lv *lv)
{
	const json_t *live = doc_get(lv->doc, "live"), *log = doc_get(lv->doc, "log");
	const json_t *move = doc_get(lv->doc, "move");

	if (live)
		*POOL_ARRAY(mem, lv->live, 1) = (struct reported_live){
			.doc = live, .health = doc_text(live, "health"),
			.left_bytes = doc_number(live, "left_bytes"),
			.is_exclusive = doc_flag(live, "exclusive"),
			.is_cut_off = doc_flag(live, "cut_off"),
			.is_sync_known = doc_get(live, "sync_percent"),
		};
	if (log)
		*POOL_ARRAY(mem, lv->log, 1) = (struct reported_log){
			.age_ms = doc_number(log, "age_ms"), .behind = doc_number(log, "behind"),
			.has_fault = doc_get(log, "fault"),
			.is_unreadable = doc_is(log, "fault", "unreadable"),
			.is_unwitnessed = doc_flag(log, "unwitnessed"),
			.is_unrecorded = doc_flag(log, "unrecorded"),
		};
	if (move)
		*POOL_ARRAY(mem, lv->move, 1) = (struct reported_move){
			.from = doc_text(move, "from"), .to = text_or_null(move, "to"),
			.size_bytes = doc_number(move, "size_bytes"),
			.is_plain = doc_flag(move, "plain"),
		};
}

static struct reported_lv lv_decode(struct dm_pool *mem, const char *uuid, const json_t *doc)
{
	const json_t *legs = doc_get(doc, "legs");
	struct reported_lv lv = {
		.doc = doc, .uuid = uuid, .name = doc_text(doc, "name"),
		.vg_uuid = doc_text(doc, "vg"), .origin = doc_text(doc, "origin"),
		.without_log = doc_number(doc, "without_log"),
		.dropped = doc_number(doc, "dropped"),
		.is_unfinished = doc_flag(doc, "unfinished"),
		.has_core_log = doc_flag(doc, "core_log"),
		.has_legs_on_one_pv = doc_flag(doc, "one_pv"),
		.is_merging = doc_flag(doc, "merging"), .is_invalid = doc_flag(doc, "invalid"),
		.pvs = strings_decode(mem, doc_get(doc, "pvs")),
	};

	DECODE_ARRAY(mem, &lv, leg, legs, leg_decode);
	lv_states_decode(mem, &lv);
	return lv;
}

/* ---- the node ---- */

static struct reported_finding finding_decode(struct dm_pool *mem, const json_t *doc)
{
	return (struct reported_finding){
		.kind = doc_text(doc, "kind"), .text = doc_text(doc, "text"),
		.advice = doc_text(doc, "advice"), .lv = text_or_null(doc, "lv"),
		.id = finding_of(doc_text(doc, "kind")),
		.severity = severity_of(doc_text(doc, "severity")),
		.nodeid = doc_number(doc, "node"), .names_pvs = doc_get(doc, "pvs"),
		.pvs = strings_decode(mem, doc_get(doc, "pvs")),
		.more_lvs = strings_decode(mem, doc_get(doc, "more")),
	};
}

static struct reported_peer peer_decode(struct dm_pool *, const char *id, const json_t *doc)
{
	return (struct reported_peer){
		.doc = doc, .name = doc_text(doc, "name"), .id = strtoull(id, NULL, 10),
		.votes = (uint32_t)doc_number(doc, "votes"), .is_member = doc_flag(doc, "member"),
		.is_lost = doc_flag(doc, "lost"), .is_standby = doc_flag(doc, "standby"),
		.fence_error = doc_text(doc, "fence_error"),
	};
}

static struct reported_region region_decode(struct dm_pool *, const json_t *doc)
{
	return (struct reported_region){ doc_text(doc, "ids"), doc_flag(doc, "failed") };
}

static struct reported_setting setting_decode(struct dm_pool *, const char *key, const json_t *doc)
{
	return (struct reported_setting){ key, json_string_value(doc) };
}

static struct resource_vg resource_vg_decode(struct dm_pool *, const char *name, json_t *doc)
{
	return (struct resource_vg){ name, doc };
}

static struct strict_resource strict_resource_decode(struct dm_pool *, const json_t *doc)
{
	return (struct strict_resource){ doc_text(doc, "id"), doc_text(doc, "vg"),
					 doc_text(doc, "lv") };
}

static void setup_decode(struct dm_pool *mem, struct node_report *report, const json_t *doc)
{
	DECODE_ARRAY(mem, report, setup_finding, doc_get(doc, "findings"), finding_decode);
	DECODE_OBJECT(mem, report, setting, doc_get(doc, "settings"), setting_decode);
	DECODE_OBJECT(mem, report, resource_vg, doc_get(doc, "resources"), resource_vg_decode);
	DECODE_ARRAY(mem, report, strict_resource, doc_get(doc, "strict_resources"),
		     strict_resource_decode);
}

static void volumes_decode(struct dm_pool *mem, struct node_report *report, const json_t *doc)
{
	json_t *mirrors = doc_get(doc, "mirrors"), *snapshots = doc_get(doc, "snapshots");

	DECODE_OBJECT(mem, report, vg, doc_get(doc, "vgs"), vg_decode);
	DECODE_OBJECT(mem, report, known_vg, doc_get(doc, "shared_vgs"), known_vg_decode);
	DECODE_OBJECT(mem, &report->mirrors, lv, mirrors, lv_decode);
	DECODE_OBJECT(mem, &report->snapshots, lv, snapshots, lv_decode);
}

static void report_decode(struct dm_pool *mem, struct node_report *report, const json_t *doc)
{
	const json_t *quorum = doc_get(doc, "quorum");

	*report = (struct node_report){
		.doc = doc, .is_quorate = doc_flag(doc, "quorate"),
		.lists_all_vgs = doc_flag(doc, "lists_all_vgs"),
		.has_mirror_count = doc_get(doc, "mirror_count"), .has_quorum_facts = quorum,
		.has_lvm_settings = doc_get(doc, "activation_mode"),
		.refuses_degraded = doc_is(doc, "activation_mode", "complete"),
		.uses_devices_file = doc_flag(doc, "use_devicesfile"),
		.votes = (uint32_t)doc_number(quorum, "votes"),
		.needed_votes = (uint32_t)doc_number(quorum, "needed"),
		.tie_breaker = doc_number(quorum, "tie_breaker"),
		.proxy_for = doc_get(doc, "proxy_for"), .queueing = doc_get(doc, "queueing"),
		.creating = doc_get(doc, "creating"),
	};
	DECODE_OBJECT(mem, report, peer, doc_get(doc, "peers"), peer_decode);
	DECODE_ARRAY(mem, report, region, doc_get(doc, "regions"), region_decode);
	DECODE_ARRAY(mem, report, finding, doc_get(doc, "findings"), finding_decode);
	setup_decode(mem, report, doc_get(doc, "setup"));
	volumes_decode(mem, report, doc);
}

struct node_answer node_answer_decode(struct dm_pool *mem, const json_t *doc)
{
	const json_t *report = doc_get(doc, "report");
	struct node_answer answer = {
		.doc = doc, .name = doc_text(doc, "name"), .error = doc_text(doc, "error"),
		.id = doc_number(doc, "id"), .age_ms = doc_number(doc, "age_ms"),
	};

	if (doc_number(report, "format") == OVERVIEW_REPORT_FORMAT &&
	    json_is_array(doc_get(report, "findings")))
		report_decode(mem, POOL_ARRAY(mem, answer.report, 1), report);
	return answer;
}

struct node_report report_storage_decode(struct dm_pool *mem, const json_t *doc)
{
	struct node_report report = {};

	DECODE_OBJECT(mem, &report, vg, doc_get(doc, "vgs"), vg_decode);
	DECODE_OBJECT(mem, &report.snapshots, lv, doc_get(doc, "snapshots"), lv_decode);
	return report;
}

static struct probed_pv probed_pv_decode(struct dm_pool *, const char *uuid, const json_t *doc)
{
	return (struct probed_pv){ uuid, doc_number(doc, "dev"), reach_decode(doc), "" };
}

static struct probed_vg probed_vg_decode(struct dm_pool *mem, const char *name, const json_t *doc)
{
	struct probed_vg vg = {
		.name = name, .uuid = doc_text(doc, "uuid"), .is_used = doc_flag(doc, "is_used"),
		.is_read = doc_flag(doc, "is_read"), .is_stuck = doc_flag(doc, "is_stuck"),
		.lacks_metadata = doc_flag(doc, "lacks_metadata"),
		.unsynced_stop = doc_number(doc, "unsynced_stop"),
	};

	DECODE_OBJECT(mem, &vg, pv, doc_get(doc, "pvs"), probed_pv_decode);
	return vg;
}

struct probes probes_decode(struct dm_pool *mem, const json_t *doc)
{
	struct probes probes = {};

	DECODE_OBJECT(mem, &probes, vg, doc_get(doc, "vgs"), probed_vg_decode);
	return probes;
}

struct channel_state channel_state_decode(const json_t *doc)
{
	return (struct channel_state){
		.target = doc_text(doc, "target"), .error = text_or_null(doc, "error"),
		.ticket = doc_number(doc, "ticket"), .is_ready = doc_flag(doc, "is_ready"),
		.is_sender = doc_flag(doc, "is_sender"), .is_failing = doc_flag(doc, "is_failing"),
		.ledger = doc_get(doc, "ledger"),
	};
}

const struct reported_vg *report_vg(const struct node_report *report, const char *uuid)
{
	if (!report)
		return NULL;
	EACH_OF(vg, report, vg)
		if (!strcmp(vg->uuid, uuid))
			return vg;
	return NULL;
}

const struct reported_peer *report_peer(const struct node_report *report, uint64_t id)
{
	if (!report)
		return NULL;
	EACH_OF(peer, report, peer)
		if (peer->id == id)
			return peer;
	return NULL;
}

const struct probed_pv *probed_pv(const struct probed_vg *vg, const char *uuid)
{
	EACH_OF(pv, vg, pv)
		if (!strcmp(pv->uuid, uuid))
			return pv;
	return NULL;
}

const struct reported_pv *vg_pv(const struct reported_vg *vg, const char *uuid)
{
	if (!vg)
		return NULL;
	EACH_OF(pv, vg, pv)
		if (!strcmp(pv->uuid, uuid))
			return pv;
	return NULL;
}
