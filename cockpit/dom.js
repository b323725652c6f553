// SPDX-License-Identifier: GPL-2.0-only
// Creates and updates elements. Strings only ever become text nodes or attribute values.

/** @type {(tag: string, attributes: Record<string, string>, ...children: Content[]) => Element} */
export function h(tag, attributes, ...children) {
	const element = ["svg", "rect"].includes(tag) ?
		document.createElementNS("http://www.w3.org/2000/svg", tag) :
		document.createElement(tag);

	for (const [name, value] of Object.entries(attributes))
		element.setAttribute(name, value);
	for (const child of children)
		if (child)
			element.append(child);
	return element;
}

/** @param {string} id */
export function byId(id) {
	const element = document.getElementById(id);

	if (!element)
		throw new Error(`index.html has no #${id}`);
	return element;
}

/** @param {Node} node */
function keyOf(node) {
	return node.nodeName + (node instanceof Element && node.getAttribute("data-key") || "");
}

/** @type {(node: Node, wanted: Node) => void} */
function patch(node, wanted) {
	if (node.isEqualNode(wanted))
		return;
	if (!(node instanceof Element && wanted instanceof Element)) {
		node.nodeValue = wanted.nodeValue;
		return;
	}
	for (const name of node.getAttributeNames())
		if (!wanted.hasAttribute(name))
			node.removeAttribute(name);
	for (const { name, value } of wanted.attributes)
		node.setAttribute(name, value);
	patchChildren(node, wanted);
}

/** @type {(element: Element, wanted: Element) => void} */
function patchChildren(element, wanted) {
	const children = [...wanted.childNodes];

	children.forEach((child, index) => {
		const place = element.childNodes[index] || null;
		let match = place;

		while (match && keyOf(match) !== keyOf(child))
			match = match.nextSibling;
		if (match)
			patch(match, child);
		if (!match || match !== place)
			element.insertBefore(match || child, place);
	});
	for (const extra of [...element.childNodes].slice(children.length))
		extra.remove();
}

/**
 * Changes only what differs, so that the focus and a text selection survive. An element with
 * data-key keeps its identity when the order changes.
 * @type {(id: string, ...children: Content[]) => void}
 */
export function render(id, ...children) {
	const focused = document.activeElement;

	patchChildren(byId(id), h("div", {}, ...children));
	if (focused instanceof HTMLElement && focused !== document.activeElement)
		focused.focus({ preventScroll: true });
}
