// SPDX-License-Identifier: GPL-2.0-only
// The elements that the sections are made of.
import { h } from "./dom.js";

// Worst first. A word that is not listed is shown as it is, without a color.
const TONES = Object.entries({
	danger: ["critical", "cut-off", "differs", "diverged", "down", "failed", "hung", "invalid",
		"leg-failed", "log-failed", "no-quorum", "no-server", "node-lost",
		"store-failed", "unreachable", "unreadable"],
	warning: ["warning", "aborting", "degraded", "filling", "offline", "paused", "stale",
		"stopped"],
	unknown: ["unknown"],
	busy: ["copying", "rebuilding", "resyncing", "running", "syncing", "waiting"],
	good: ["clean", "current", "in-sync", "ok", "repaired", "unused-differ", "up"],
});

/**
 * Lower is worse.
 * @param {string} word
 */
export function rank(word) {
	const index = TONES.findIndex(([, words]) => words.includes(word));

	return index < 0 ? TONES.length : index;
}

/** @param {string} word */
function tone(word) {
	return (TONES[rank(word)] || ["neutral"])[0];
}

/** @param {string} word */
export function state(word, text = word === "ok" ? "OK" : word.replace(/-/g, " ")) {
	return h("span", { class: `state ${tone(word)}` }, text);
}

/** @param {string | null | false} text */
export function note(text) {
	return text ? h("div", { class: "note" }, text) : null;
}

/** @type {(word: string, title: string, ...details: Content[]) => Element} */
export function banner(word, title, ...details) {
	return h("div", { class: `banner ${tone(word)}` }, state(word, title),
		h("div", {}, ...details));
}

/**
 * The names of the nodes on which an array fails, or "".
 * @param {StorageArray} array
 */
export function unreachingNodes({ reach }) {
	return Object.entries(reach)
		.filter(([, word]) => ["hung", "partial", "unreachable"].includes(word))
		.map(([node]) => node)
		.join(", ");
}

/** @type {(name: string, label: string) => Element} */
function toggle(name, label) {
	return h("button", { class: "link", "data-expand": name }, label);
}

/**
 * The first items of a list, and the button that shows the others.
 * @type {<T>(name: string, items: T[], limit: number, expanded: Set<string>) => [T[], Content]}
 */
export function shorten(name, items, limit, expanded) {
	if (items.length <= limit)
		return [items, null];
	return expanded.has(name) ? [items, toggle(name, `Show fewer ${name}`)] :
		[items.slice(0, limit), toggle(name, `Show all ${items.length} ${name}`)];
}

/** @typedef {Content | Content[]} Cell */

/** @type {(key: string, heading: Cell, ...cells: Cell[]) => Element} */
export function row(key, heading, ...cells) {
	return h("tr", { "data-key": key }, h("th", { scope: "row" }, ...[heading].flat()),
		...cells.map(cell => h("td", {}, ...[cell].flat())));
}

/** @type {(headings: Cell[], rows: Element[]) => Element} */
export function table(headings, rows) {
	const cells = headings.map(heading => h("th", { scope: "col" }, ...[heading].flat()));

	// A narrow page shows each row as a list, in which every cell needs its own heading.
	for (const { children } of rows)
		[...children].forEach((cell, index) => cell.setAttribute("data-label",
			cells[index]?.firstChild?.nodeValue ?? ""));
	return h("table", {}, h("thead", {}, h("tr", {}, ...cells)), h("tbody", {}, ...rows));
}

/** @param {string} map a digit for each cell, from 0 (in sync) to 9 (all out of sync) */
export function regionMap(map) {
	const label = `Region map: ${map.replace(/0/g, "").length} of ${map.length} parts to copy`;
	const svg = h("svg", { class: "map", viewBox: `0 0 ${map.length} 1`, role: "img",
		preserveAspectRatio: "none", "aria-label": label });
	let x = 0;

	for (const run of map.match(/0+|9+|[^09]+/g) || []) {
		if (run[0] !== "9")
			svg.append(h("rect", { x: `${x}`, width: `${run.length}`, height: "1",
				class: run[0] === "0" ? "synced" : "partly" }));
		x += run.length;
	}
	return svg;
}
