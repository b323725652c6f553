// SPDX-License-Identifier: GPL-2.0-only
import js from "@eslint/js";

export default [js.configs.recommended, {
	rules: {
		"eqeqeq": "error",
		"no-eval": "error",
		"no-shadow": "error",
		// tsc reports unknown names, and knows those of the browser.
		"no-undef": "off",
		"no-var": "error",
		"prefer-const": "error",
		"semi": "error",
		"no-restricted-syntax": ["error", {
			selector: "Identifier[name=/.HTML|^(DOMParser|srcdoc|write)$/]",
			message: "Names and messages must stay text: use h() of dom.js.",
		}],
	},
}];
