// SPDX-License-Identifier: GPL-2.0-only
// Polls the cluster view while the page is visible, and handles input.
import { renderPrediction, runAction } from "./actions.js";
import { byId, render } from "./dom.js";
import { dateTime } from "./format.js";
import { dismissResult, pollResults, renderResults } from "./results.js";
import { SECTIONS } from "./sections.js";
import { explain, getView } from "./service.js";
import { followTheme } from "./theme.js";
import { banner, state } from "./widgets.js";

const POLL_MS = 2000;
const OUTDATED_MS = 10000;

const filter = /** @type {HTMLInputElement} */ (byId("filter"));
/** @type {Set<string>} */
const expanded = new Set();
/** @type {ClusterView | null} */
let view = null;
let receivedMs = Date.now();	// by the browser's clock, which may differ from the node's
let failure = "";
let isPolling = false;

function update() {
	const isCurrent = !failure && Date.now() - receivedMs < OUTDATED_MS;

	renderResults(view && isCurrent ? view.arrays : []);
	renderPrediction(isCurrent ? view : null);
	render("connection", !isCurrent && banner("warning",
		view ? "This page is out of date" : "The state of the cluster is unknown",
		failure || "Waiting for an answer from cmirror-dbusd."));
	render("health", state(view && isCurrent ? view.health : "unknown"));
	// The summary of OK has its caveats. That of a problem repeats the first one.
	render("summary", isCurrent && view?.health === "ok" && view.summary);
	render("updated", view && `Updated ${dateTime(receivedMs / 1000)}`);
	if (!view)
		return;
	byId("view").hidden = false;
	byId("view").classList.toggle("outdated", !isCurrent);
	for (const [id, section] of Object.entries(SECTIONS))
		render(id, ...section(view, { isCurrent, filter: filter.value, expanded }));
}

/** @param {ClusterView} answer */
function onView(answer) {
	view = answer;
	receivedMs = Date.now();
	failure = "";
	update();
}

/** @param {unknown} error */
function onFailure(error) {
	failure = explain(error);
	update();
}

function poll() {
	if (cockpit.hidden)
		return;
	pollResults();
	if (!isPolling) {
		isPolling = true;
		getView().then(onView).catch(onFailure).finally(() => { isPolling = false; });
	}
	if (Date.now() - receivedMs >= OUTDATED_MS)
		update();
}

/** @param {MouseEvent} event */
function onClick({ target }) {
	if (!(target instanceof HTMLButtonElement))
		return;
	const { method, expand, dismiss } = target.dataset;

	if (method)
		runAction(target, update);
	else if (dismiss)
		dismissResult(dismiss);
	else if (expand && !expanded.delete(expand))
		expanded.add(expand);
	update();
}

followTheme();
document.addEventListener("click", onClick);
filter.addEventListener("input", update);
cockpit.addEventListener("visibilitychange", poll);
setInterval(poll, POLL_MS);
poll();
