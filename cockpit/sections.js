// SPDX-License-Identifier: GPL-2.0-only
// The sections of the page, each as a function of the cluster view.
import { actionButton } from "./actions.js";
import { h } from "./dom.js";
import { date, dateTime, duration, percent, size } from "./format.js";
import { banner, note, rank, regionMap, row, shorten, state, table } from "./widgets.js";

/** @typedef {{ isCurrent: boolean, filter: string, expanded: Set<string> }} Display */
/** @typedef {(view: ClusterView, display: Display) => Content[]} Section */

const actionsHeading = () => h("span", { class: "screen-reader" }, "Actions");

/**
 * A node that has not answered may use the LV too.
 * @type {(view: ClusterView, names: string[]) => Content[]}
 */
function activeCell(view, names) {
	const unknown = view.nodes.filter(node => node.state === "unknown")
		.map(node => node.name).filter(name => !names.includes(name)).join(", ");

	return [names.join(", ") || !unknown && "none", note(unknown && `${unknown} unknown`)];
}

/**
 * A list is also empty when no node has answered.
 * @type {(view: ClusterView, what: string) => Content}
 */
function emptyNote(view, what) {
	return note(view.health === "ok" ? `No ${what}.` : `No ${what} reported.`);
}

/** @type {Section} */
function problems(view, { expanded }) {
	const [shown, more] = shorten("problems", view.problems, 3, expanded);
	const [notices, moreNotices] = shorten("notices", view.notices, 0, expanded);

	return [...shown.map(({ severity, text, advice }) => banner(severity, text, advice)), more,
		...notices.map(({ accepted, text, advice }) =>
			banner("notice", `${accepted ? "Accepted" : "Notice"}: ${text}`, advice)),
		moreNotices];
}

/** @type {(array: StorageArray, isEnabled: boolean) => Content[]} */
function arrayButtons({ selector, name, legs, mirrors: count, state: word }, isEnabled) {
	return [
		// An offline leg of an inactive mirror is reported as stale.
		Boolean(legs.offline || legs.stale) &&
			actionButton("SetArrayOnline", selector, name, isEnabled),
		count > 0 && word !== "offline" &&
			actionButton("SetArrayOffline", selector, name, isEnabled),
	];
}

function reachCell(word = "unknown") {
	if (word === "partial")
		return state("unreachable", "partly reachable");
	return state(word, word === "ok" ? "reachable" : word);
}

/** @type {Section} */
function arrays(view, { isCurrent, expanded }) {
	const sorted = [...view.arrays].sort((a, b) => rank(a.state) - rank(b.state));
	const [shown, more] = shorten("arrays", sorted, 8, expanded);
	const nodes = view.nodes.map(node => [node.name, state(node.state), note(node.reason)]);
	const rows = shown.map(array => row(array.selector, array.name, state(array.state),
		Object.entries(array.legs).map(([word, count]) => `${count} ${word}`).join(", "),
		...view.nodes.map(node => reachCell(array.reach[node.name])),
		arrayButtons(array, isCurrent)));
	const headings = ["Array", "State", "Legs", ...nodes, actionsHeading()];

	return [nodes.length > 0 && table(headings, rows),
		!rows.length && emptyNote(view, "arrays"), more];
}

/** @param {Mirror} mirror */
function syncCell({ map, sync_percent: done, left_seconds: left, bytes_per_second: rate }) {
	return [map && regionMap(map), note([
		done !== null && `${percent(done)} in sync`,
		done !== 100 && left && `${duration(left)} left`,
		done !== 100 && rate && `${size(rate)}/s`,
	].filter(Boolean).join(", "))];
}

/** @param {Mirror} mirror */
function legsCell({ legs }) {
	return legs.map(({ array, index, role, state: word }) => h("div", {}, state(word,
		`${array || `leg ${index}`}${role === "data" ? "" : ` (${role})`}: ${word}`)));
}

/** @param {Mirror} mirror */
function scrubCell({ scrub }) {
	if (!scrub)
		return note("never");
	return [
		scrub.result === "none" ? note("never") :
			state(scrub.result, scrub.result.replace("unused-", "unused blocks ")),
		note(scrub.time ? date(scrub.time) : null),
		scrub.state === "waiting" && h("div", {}, state("waiting")),
		scrub.state === "running" &&
			h("div", {}, state("running", `running, ${percent(scrub.percent || 0)}`)),
	];
}

/**
 * The worst problem that names each LV. The view has the worst first.
 * @param {ClusterView} view
 */
function problemsByLv({ problems: all }) {
	return new Map(all.toReversed().flatMap(problem => problem.lvs.map(lv => [lv, problem])));
}

/**
 * An LV with a problem is not shown as good, even if its legs are equal.
 * @type {(word: string, problem: Problem | undefined) => Content[]}
 */
function healthCell(word, problem) {
	if (!problem || rank(word) <= rank(problem.severity))
		return [state(word)];
	return [state(problem.severity, problem.kind.replace(/-/g, " ")),
		note(word.replace(/-/g, " "))];
}

/** @typedef {{ mirror: Mirror, health: string, problem: Problem | undefined }} Listed */

/** @param {Listed} listed */
function statesOf({ mirror: { legs, scrub }, health, problem }) {
	return [health, ...legs.map(leg => leg.state), scrub?.result ?? "",
		problem?.severity ?? ""];
}

/** @type {(listed: Listed, filter: string) => boolean} */
function matches(listed, filter) {
	const { mirror, problem } = listed;
	const text = [mirror.name, ...statesOf(listed), problem?.kind, ...mirror.active_on,
		...mirror.legs.map(leg => leg.array)].join(" ").toLowerCase();

	return filter.toLowerCase().split(/\s+/).every(word => text.includes(word));
}

/**
 * The store of a snapshot is a mirror too. Equal legs mean nothing once the snapshot is invalid.
 * @type {(view: ClusterView) => Listed[]}
 */
function mirrorsListed(view) {
	const problemOf = problemsByLv(view);
	const invalid = new Set(view.snapshots.filter(({ health }) => health === "invalid")
		.map(({ name }) => name));

	return view.mirrors.map(mirror => ({ mirror, problem: problemOf.get(mirror.name),
		health: invalid.has(mirror.name) ? "invalid" : mirror.health }));
}

/** @type {Section} */
function mirrors(view, { isCurrent, filter, expanded }) {
	const sorted = mirrorsListed(view).filter(listed => matches(listed, filter))
		.map(listed => ({ ...listed, worst: Math.min(...statesOf(listed).map(rank)) }))
		.sort((a, b) => a.worst - b.worst);
	const [shown, more] = shorten("mirrors", sorted, 10, expanded);
	const hidden = sorted.slice(shown.length).filter(({ problem }) => problem).length;
	const rows = shown.map(({ mirror, health, problem }) => row(mirror.name,
		[mirror.name, note(size(mirror.size_bytes))], healthCell(health, problem),
		legsCell(mirror), health === "invalid" ? null : syncCell(mirror),
		[...activeCell(view, mirror.active_on), note(mirror.exclusive && "exclusive")],
		scrubCell(mirror), actionButton("StartScrub", mirror.name, mirror.name,
			isCurrent && (!mirror.scrub || mirror.scrub.state === "idle"))));

	if (!rows.length)
		return [filter ? note("No mirror matches.") : emptyNote(view, "mirrors")];
	return [table(["Mirror", "State", "Legs", "Regions", "Active on", "Last scrub",
		actionsHeading()], rows), more,
		hidden > 0 && state("warning", `${hidden} more with a problem`)];
}

/** @type {(value: number | null, label: string, suffix: string) => Content[]} */
function progress(value, label, suffix) {
	return value === null ? [] : [
		h("progress", { max: "100", value: `${value}`, "aria-label": label }),
		note(percent(value) + suffix),
	];
}

/** @type {Section} */
function moves(view, { expanded }) {
	const [shown, more] = shorten("moves", view.moves, 10, expanded);
	const rows = shown.map(({ left_seconds: left, ...move }) => row(move.name, move.name,
		state(move.state), move.from, move.to,
		progress(move.percent, "Copied", left ? `, ${duration(left)} left` : "")));

	return [rows.length > 0 && table(["Volume", "State", "From", "To", "Copied"], rows), more];
}

/** @type {Section} */
function snapshots(view, { expanded }) {
	const problemOf = problemsByLv(view);
	/** @param {Snapshot} snapshot */
	const worst = ({ name, health }) =>
		Math.min(rank(health), rank(problemOf.get(name)?.severity ?? ""));
	const sorted = view.snapshots.toSorted((a, b) => worst(a) - worst(b));
	const [shown, more] = shorten("snapshots", sorted, 10, expanded);
	const rows = shown.map(snapshot => row(snapshot.name, snapshot.name,
		[...healthCell(snapshot.health, problemOf.get(snapshot.name)),
			note(snapshot.merging && "merging")], snapshot.origin,
		progress(snapshot.used_percent, "Used", ` of ${size(snapshot.store_bytes)}`),
		activeCell(view, snapshot.active_on)));

	return [rows.length ? table(["Snapshot", "State", "Origin", "Used", "Active on"], rows) :
		emptyNote(view, "snapshots"), more];
}

/** @type {Section} */
function events(view, { expanded }) {
	const [shown, more] = shorten("events", view.events, 8, expanded);
	const rows = shown.map(({ time, subject, text }) =>
		row(`${time} ${subject} ${text}`, dateTime(time), subject, text));

	return [rows.length ? table(["Time", "Subject", "Event"], rows) :
		emptyNote(view, "events"), more];
}

// By element id.
export const SECTIONS = { problems, arrays, mirrors, moves, snapshots, events };
