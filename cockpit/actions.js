// SPDX-License-Identifier: GPL-2.0-only
// The buttons that change something, their confirmation and their results.
import { byId, h, render } from "./dom.js";
import { callAction, explain, isUnanswered } from "./service.js";
import { banner } from "./widgets.js";

// By D-Bus method. In the texts, {} stands for the name of the array or mirror.
const ACTIONS = {
	SetArrayOffline: {
		label: "Take offline",
		title: "Take {} offline",
		effect: "All nodes stop using the mirror legs on {} until you bring it online, " +
			"even across reboots. Mirrors with two legs have no redundancy meanwhile.",
		done: "The legs on {} were taken offline",
	},
	SetArrayOnline: {
		label: "Bring online",
		title: "Bring {} online",
		effect: "The legs on {} return when all nodes reach it, and the writes that they " +
			"have missed are copied.",
		done: "The legs on {} were brought online",
	},
	StartScrub: {
		label: "Scrub",
		title: "Scrub {}",
		effect: "One node compares the legs in the background, and rewrites unreadable " +
			"sectors. Differences are reported, but not repaired.",
		done: "A scrub of {} was requested",
	},
};

/** @typedef {keyof typeof ACTIONS} Method */

/** @type {Map<string, { word: string, title: string, details: string }>} by target */
const results = new Map();

/** @type {(text: string, name: string) => string} */
const fill = (text, name) => text.split("{}").join(name);

/** @param {string} target */
function isRunning(target) {
	const result = results.get(target);

	return result !== undefined && result.word === "running";
}

/**
 * Not the attribute "disabled", which would take the keyboard focus away.
 * @type {(method: Method, target: string, name: string, isEnabled: boolean) => Element}
 */
export function actionButton(method, target, name, isEnabled) {
	const { label } = ACTIONS[method];

	return h("button", {
		"data-method": method, "data-target": target, "data-name": name,
		"aria-label": `${label}: ${name}`,
		"aria-disabled": String(!isEnabled || isRunning(target)),
	}, label);
}

export function renderResults() {
	render("results", ...[...results].map(([target, { word, title, details }]) =>
		banner(word, title, details, !isRunning(target) &&
			h("button", { class: "link", "data-dismiss": target }, "Dismiss"))));
}

/** @param {string} target */
export function dismissResult(target) {
	results.delete(target);
}

/** @type {(array: StorageArray | undefined) => Content[]} */
function prediction(array) {
	if (!array || !array.if_lost)
		return [banner("unknown", "The effect on the LVs is unknown", "", false)];
	const { counts, lvs } = array.if_lost;
	const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
	const more = total - counts.continues - lvs.length;
	const lines = lvs.map(lv => `${lv.name}: ${lv.outcome}; ${lv.text}`);

	if (more > 0)
		lines.push(`and ${more} more`);
	return [banner(lvs.length ? "warning" : "ok",
		`Without ${array.name}, ${counts.continues} of ${total} LVs continue`,
		lines.join("\n"), false)];
}

/** @type {(method: Method, name: string, array?: StorageArray) => Promise<boolean>} */
function askUser(method, name, array) {
	const dialog = /** @type {HTMLDialogElement} */ (byId("dialog"));
	const { label, title, effect } = ACTIONS[method];

	render("question", `${fill(title, name)}?`);
	render("effect", fill(effect, name));
	render("prediction", ...method === "SetArrayOffline" ? prediction(array) : []);
	render("confirm", label);
	byId("confirm").className = method === "SetArrayOffline" ? "destructive" : "primary";
	dialog.returnValue = "";
	dialog.showModal();
	return new Promise(resolve => {
		dialog.onclose = () => resolve(dialog.returnValue === "confirm");
	});
}

/** @type {(button: HTMLElement, arrays: StorageArray[], onChange: () => void) => Promise<void>} */
export async function runAction(button, arrays, onChange) {
	const method = /** @type {Method} */ (button.dataset.method);
	const { target = "", name = "" } = button.dataset;
	const request = fill(ACTIONS[method].title, name);
	/** @type {(word: string, title: string, details: string) => void} */
	const report = (word, title, details) => {
		results.set(target, { word, title, details });
		onChange();
	};

	if (button.getAttribute("aria-disabled") === "true" ||
		!await askUser(method, name, arrays.find(array => array.selector === target)))
		return;
	for (const [key, { word }] of results)
		if (word === "ok")
			results.delete(key);
	report("running", `${request}: in progress`, "");
	try {
		// These name what still uses an array that is about to be switched off.
		const warnings = (await callAction(method, target)).match(/^WARNING: .*/gm);

		if (warnings)
			report("warning", `${request}: done, with warnings`, warnings.join("\n"));
		else
			report("ok", fill(ACTIONS[method].done, name), "");
	} catch (error) {
		if (isUnanswered(error))
			report("unknown", `${request}: result unknown`, explain(error));
		else
			report("failed", `${request}: failed`, explain(error));
	}
}
