// SPDX-License-Identifier: GPL-2.0-only
// The buttons that change something, and their confirmation.
import { byId, h, render } from "./dom.js";
import { isRunning, track } from "./results.js";
import { callAction } from "./service.js";
import { banner, unreachingNodes } from "./widgets.js";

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

/** @type {{ method: Method, target: string } | null} what the dialog asks about */
let asked = null;

/** @type {(text: string, name: string) => string} */
const fill = (text, name) => text.split("{}").join(name);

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

/** @type {(view: ClusterView, array: StorageArray) => Content[]} */
function offlinePrediction({ doubts }, { name, if_lost: loss, offline_refusals: refusals }) {
	if (!loss)
		return [banner("unknown", "The effect on the LVs is unknown")];
	const { counts, lvs } = loss;
	const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
	const more = total - counts.continues - lvs.length;
	const lines = lvs.map(lv => `${lv.name}: ${lv.outcome}; ${lv.text}`);
	const isUncertain = doubts.length > 0;

	if (more > 0)
		lines.push(`and ${more} more`);
	return [
		refusals.length > 0 &&
			banner("failed", "This will be refused", refusals.join("\n")),
		isUncertain && banner("warning", "The prediction is UNCERTAIN", doubts.join("\n")),
		banner(lvs.length ? "warning" : isUncertain ? "unknown" : "ok",
			`Without ${name}, ${counts.continues} of ${total} LVs ` +
				(isUncertain ? "may continue" : "continue"), lines.join("\n")),
	];
}

/** @type {(array: StorageArray) => Content[]} */
function onlinePrediction(array) {
	const nodes = unreachingNodes(array);

	return [nodes && banner("warning", `${array.name} is unreachable from ${nodes}`,
		"Its legs will stay out of use until that ends.")];
}

/** @param {ClusterView | null} view null while the page is out of date */
export function renderPrediction(view) {
	const array = view?.arrays.find(({ selector }) => selector === asked?.target);

	if (!asked || asked.method === "StartScrub")
		render("prediction");
	else if (!view || !array)
		render("prediction", banner("unknown", "The effect on the LVs is unknown"));
	else
		render("prediction", ...asked.method === "SetArrayOffline" ?
			offlinePrediction(view, array) : onlinePrediction(array));
}

/** @type {(method: Method, name: string) => Promise<boolean>} */
function askUser(method, name) {
	const dialog = /** @type {HTMLDialogElement} */ (byId("dialog"));
	const { label, title, effect } = ACTIONS[method];

	render("question", `${fill(title, name)}?`);
	render("effect", fill(effect, name));
	render("confirm", label);
	byId("confirm").className = method === "SetArrayOffline" ? "destructive" : "primary";
	dialog.returnValue = "";
	dialog.showModal();
	return new Promise(resolve => {
		dialog.onclose = () => resolve(dialog.returnValue === "confirm");
	});
}

/** @type {(button: HTMLElement, onChange: () => void) => Promise<void>} */
export async function runAction(button, onChange) {
	const method = /** @type {Method} */ (button.dataset.method);
	const { target = "", name = "" } = button.dataset;
	const { title, done } = ACTIONS[method];

	if (button.getAttribute("aria-disabled") === "true")
		return;
	asked = { method, target };
	const isConfirmed = await askUser(method, name);

	asked = null;
	if (!isConfirmed)
		return;
	const ended = track(target, { request: fill(title, name), done: fill(done, name),
		awaitsLegs: method === "SetArrayOnline" }, id => callAction(method, target, id));

	onChange();
	await ended;
	onChange();
}
