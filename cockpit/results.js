// SPDX-License-Identifier: GPL-2.0-only
// The results of actions. They stay until they are dismissed, also across a reload.
import { h, render } from "./dom.js";
import { explain, getResult, isUnanswered } from "./service.js";
import { banner, unreachingNodes } from "./widgets.js";

const STORAGE_KEY = "cmirror-results";

/**
 * @typedef {object} Result
 * @property {string} id under which the service keeps the reply
 * @property {string} request such as "Scrub vg/data"
 * @property {string} done the title after a success
 * @property {boolean} awaitsLegs it is a success only once the array's legs are back
 * @property {string} word
 * @property {string} title
 * @property {string} details
 */

/** @type {Map<string, Result>} by target */
const results = new Map(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? "[]"));
/** @type {Set<string>} the ids for which this page has a call open */
const awaited = new Set();

function save() {
	localStorage.setItem(STORAGE_KEY, JSON.stringify([...results]));
}

/** @param {string} target */
export function isRunning(target) {
	return results.get(target)?.word === "running";
}

/** @param {string} target */
export function dismissResult(target) {
	results.delete(target);
	save();
}

/** @type {(result: Result, reply: Promise<string | null>) => Promise<void>} */
async function complete(result, reply) {
	/** @type {(word: string, title: string, details: string) => void} */
	const set = (word, title, details) => void Object.assign(result, { word, title, details });

	awaited.add(result.id);
	try {
		const output = await reply;
		// These name what still uses an array that is about to be switched off.
		const warnings = output?.match(/^WARNING: .*/gm);

		if (warnings)
			set("warning", `${result.request}: done, with warnings`,
				warnings.join("\n"));
		else if (output !== null)
			set("ok", result.done, "");
	} catch (error) {
		// A channel that closes, as in a reload, leaves the action running.
		if (/** @type {BusError} */ (error).problem && isUnanswered(error))
			return;
		if (isUnanswered(error))
			set("unknown", `${result.request}: result unknown`, explain(error));
		else
			set("failed", `${result.request}: failed`, explain(error));
	} finally {
		awaited.delete(result.id);
	}
	save();
}

/**
 * @type {(target: string, texts: Pick<Result, "request" | "done" | "awaitsLegs">,
 *	call: (id: string) => Promise<string>) => Promise<void>}
 */
export function track(target, texts, call) {
	const id = crypto.getRandomValues(new BigUint64Array(2)).join("-");
	const result = { ...texts, id, word: "running", title: `${texts.request}: in progress`,
		details: "" };

	for (const [key, { word, awaitsLegs }] of results)
		if (word === "ok" && !awaitsLegs)
			results.delete(key);
	results.set(target, result);
	save();
	return complete(result, call(id));
}

/** Asks the service about the running actions whose reply this page will not get. */
export function pollResults() {
	return Promise.all([...results.values()]
		.filter(({ word, id }) => word === "running" && !awaited.has(id))
		.map(result => complete(result, getResult(result.id))));
}

/** @type {(result: Result, array: StorageArray | undefined) => [string, string, string]} */
function outcome({ word, title, details, request, awaitsLegs }, array) {
	const nodes = array && unreachingNodes(array);

	if (word !== "ok" || !awaitsLegs || array?.state === "ok")
		return [word, title, details];
	if (nodes)
		return ["warning", `${request}: its legs stay out of use`,
			`It is unreachable from ${nodes}. They return when all nodes reach it.`];
	return [array?.state === "syncing" ? "syncing" : "unknown",
		`${request}: waiting for its legs to catch up`, ""];
}

/** @param {StorageArray[]} arrays as they are now; none if that is unknown */
export function renderResults(arrays) {
	render("results", ...[...results].map(([target, result]) => banner(
		...outcome(result, arrays.find(array => array.selector === target)),
		!isRunning(target) &&
			h("button", { class: "link", "data-dismiss": target }, "Dismiss"))));
}
