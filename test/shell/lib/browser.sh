# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Headless Chromium, driven by the WebDriver protocol. Sourced after aux.sh. The browser runs in the
# rig's network namespace, where it reaches only the nodes. SELECTOR is a CSS selector.
browser_url=http://127.0.0.1:9515

# browser_call METHOD PATH [JSON [ARGUMENT...]]: JSON is for jq, with the arguments in $a.
browser_call() {
	local body=()
	[ $# = 2 ] || body=(--json "$(jq -n "\$ARGS.positional as \$a | $3" --args "${@:4}")")
	curl -sS --noproxy '*' --max-time 300 -X "$1" "${body[@]}" "$browser_url$2" |
		jq -r '.value | if type == "object" and .error then error(.message) else values end'
}

browser_start() {
	HOME=$RIG_DIR TMPDIR=$RIG_DIR chromedriver --port=9515 > "$RIG_DIR/log/browser" 2>&1 &
	wait_for 30 chromedriver browser_call GET /status
	# The rig runs as root, for whom Chromium has no sandbox.
	browser_url+=/session/$(browser_call POST /session '{capabilities: {alwaysMatch: {
		acceptInsecureCerts: true, "goog:chromeOptions": {args: $a}}}}' \
		headless no-{sandbox,first-run,proxy-server} window-size=1440,1200 \
		disable-{gpu,quic,sync,background-networking,component-update,dev-shm-usage} |
		jq -r .sessionId)
}
browser_stop() {
	browser_call DELETE ''
	browser_url=${browser_url%/session/*}
	browser_call GET /shutdown
}

# browser_js BODY [ARGUMENT...]
browser_js() { browser_call POST /execute/sync '{script: $a[0], args: $a[1:]}' "$@"; }
browser_find() { browser_call POST /element '{using: "css selector", value: $a[0]}' "$1"; }
browser_element() { echo "/element/$(browser_find "$1" | jq -r '.[]')"; }
browser_click() { browser_call POST "$(browser_element "$1")/click" '{}'; }
browser_type() { browser_call POST "$(browser_element "$1")/value" '{text: $a[0]}' "$2"; }
browser_count() { browser_js 'return document.querySelectorAll(arguments[0]).length' "$1"; }

# browser_frame [SELECTOR]: later calls apply to this frame, or to the top one.
browser_frame() {
	browser_call POST /frame '{id: null}'
	[ $# = 0 ] || wait_for 60 "the frame $1" browser_find "$1"
	[ $# = 0 ] || browser_call POST /frame "{id: $(browser_find "$1")}"
}

# browser_press KEY...: sent to the element that has the focus.
browser_press() {
	local key
	local -A code=([tab]='\ue004' [shift-tab]='\ue008\ue004' [enter]='\ue007' [escape]='\ue00c')
	for key; do
		browser_call POST "$(browser_element :focus)/value" "{text: \"${code[$key]}\"}"
	done
}

# browser_shows SELECTOR REGEX: the element is visible, and its text matches as one line.
browser_shows() {
	local text
	text=$(browser_js 'const found = document.querySelector(arguments[0]);
		return found?.checkVisibility() ? found.innerText.replace(/\s+/g, " ") : ""' "$1")
	[[ $text =~ $2 ]] || check_say "$1 shows '$text', not '$2'"
}
browser_wait() {
	wait_for 60 "'$2' in $1" browser_shows "$@" || { browser_screenshot failure; return 1; }
}

# browser_screenshot NAME: into $CM_SCREENSHOTS, or beside the logs.
browser_screenshot() {
	browser_call GET /screenshot | base64 -d > "${CM_SCREENSHOTS:-$RIG_DIR/log}/$1.png"
}

# browser_errors: exceptions, missing files and policy violations since the last call.
browser_errors() {
	browser_call POST /se/log '{type: "browser"}' |
		jq -r '.[] | select(.level == "SEVERE").message'
}
