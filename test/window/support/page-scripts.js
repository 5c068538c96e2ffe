/* global window, document, location, navigator, Notification, getComputedStyle, isSecureContext, fetch, setTimeout, eval */

// Functions that tests run inside a page. Each is sent as text, so it cannot use anything outside of itself.
// JavaScript, because TypeScript would lack the types of a page; page-scripts.d.ts declares the functions.

/** Tries what the content security policy must block. */
export function probePolicy() {
  // In a timer, because the policy does not bind what the debugger evaluates.
  return new Promise((resolve) => {
    const probe = async () => {
      const violations = []
      document.addEventListener('securitypolicyviolation', (event) => violations.push(event.effectiveDirective))
      const succeeds = (action) => {
        try {
          action()
          return true
        } catch {
          // Expected.
          return false
        }
      }
      const evaluated = succeeds(() => (0, eval)('1')) || succeeds(() => new Function('return 1')())
      succeeds(() => {
        const script = document.createElement('script')
        script.append(document.createTextNode('window.inlineScript = true'))
        document.body.append(script)
      })
      succeeds(() => {
        const button = document.createElement('button')
        button.setAttribute('onclick', 'window.inlineHandler = true')
        document.body.append(button)
        button.click()
        button.remove()
      })
      const madeMarkup = succeeds(() => (document.createElement('div').innerHTML = '<b>markup from text</b>'))
      const style = document.createElement('style')
      style.append(document.createTextNode('body { outline-color: rgb(1, 2, 3) }'))
      document.head.append(style)
      const appliedInlineStyle = getComputedStyle(document.body).outlineColor === 'rgb(1, 2, 3)'
      style.remove()
      const reachedOthers = await fetch('https://example.org/').then(
        () => true,
        () => false,
      )
      // Violations are reported later, in order; that of `fetch` is the last.
      for (let turn = 0; turn < 100 && !violations.includes('connect-src'); turn++) {
        await new Promise((next) => setTimeout(next, 0))
      }
      resolve({
        evaluated,
        ranInlineScript: window.inlineScript === true,
        ranInlineHandler: window.inlineHandler === true,
        madeMarkup,
        appliedInlineStyle,
        reachedOthers,
        violations,
      })
    }
    setTimeout(probe, 0)
  })
}

/** The global scope of the page. */
export function describeWorld() {
  return {
    origin: location.origin,
    isSecureContext,
    nodeNames: ['require', 'process', 'module', 'Buffer', 'global'].filter((name) => name in window),
    fromPreload: Object.keys(window.sandboxWindow ?? {}),
    cookie: document.cookie,
  }
}

/** The page's storage. */
export function storedNames() {
  return Object.keys(window.localStorage)
}

/** Tries to navigate away and to open other windows. @returns whether each window was opened */
export function tryToLeave(addresses) {
  const opened = addresses.map((address) => window.open(address) !== null)
  location.href = 'https://example.org/'
  const link = document.createElement('a')
  link.href = 'file:///etc/passwd'
  document.body.append(link)
  link.click()
  link.remove()
  return opened
}

export async function askPermissions() {
  const names = ['geolocation', 'notifications', 'camera', 'microphone', 'midi', 'clipboard-read']
  const states = await Promise.all(names.map((name) => navigator.permissions.query({ name })))
  return {
    states: Object.fromEntries(names.map((name, index) => [name, states[index].state])),
    notification: await Notification.requestPermission(),
    position: await new Promise((resolve) =>
      navigator.geolocation.getCurrentPosition(
        () => resolve('given'),
        (error) => resolve(error.code),
      ),
    ),
  }
}

export async function statusesOf(paths) {
  return Promise.all(paths.map(async (path) => (await fetch(path)).status))
}

/** Attacks the program like a page of another site in the same browser. */
export async function attackFromElsewhere({ origin, body }) {
  const attempt = (init) =>
    fetch(`${origin}/api/preferences.change`, { credentials: 'include', ...init }).then(
      (answer) => `${answer.type} ${answer.status}`,
      () => 'refused',
    )
  const frame = document.createElement('iframe')
  frame.src = origin
  const framed = new Promise((resolve) => {
    frame.onload = () => resolve(frame.contentDocument !== null)
  })
  document.body.append(frame)
  return {
    read: await attempt({}),
    // Its answer cannot be read; the test checks the effect.
    blindPost: await attempt({ method: 'POST', mode: 'no-cors', body }),
    post: await attempt({ method: 'POST', headers: { 'content-type': 'application/json' }, body }),
    framed: await framed,
  }
}

/** Violated accessibility rules, each with the first elements. Needs axe-core in the page. */
export async function accessibilityViolations(tags) {
  const { violations } = await window.axe.run({ runOnly: tags, resultTypes: ['violations'] })
  const mostNodes = 4
  const mostCharacters = 160
  return violations.map(({ id, nodes }) => {
    const shown = nodes
      .slice(0, mostNodes)
      .map(({ html }) => html.replace(/ data-v-\w+=""/g, '').slice(0, mostCharacters))
    return `${id} (${nodes.length}): ${shown.join(' | ')}`
  })
}

export function hasAxe() {
  return 'axe' in window
}

/** In px. */
export function horizontalOverflow() {
  return document.documentElement.scrollWidth - document.documentElement.clientWidth
}

/** In px. On phones, tables and pictures scroll sideways, but not the whole screen. */
export function screenOverflow() {
  const screen = document.querySelector('main .content')
  return screen.scrollWidth - screen.clientWidth
}

/** In px. Screens scroll, but the window must not. */
export function verticalOverflow() {
  return document.documentElement.scrollHeight - document.documentElement.clientHeight
}

/** Identifies the focused element. */
export function focusedText() {
  const focused = document.activeElement
  return focused?.textContent?.trim() || focused?.getAttribute('value') || ''
}

/** With the page's token, which only a browser needs. */
export async function postFromPage({ address, body }) {
  const headers = { 'content-type': 'application/json' }
  if (location.protocol !== 'app:') {
    const token = () => window.localStorage.getItem('access-token')
    // A page that has just opened still exchanges its code for the token.
    while (token() === null) await new Promise((resolve) => setTimeout(resolve, 20))
    headers.authorization = `Bearer ${token()}`
  }
  const answer = await fetch(address, { method: 'POST', headers, body })
  return { status: answer.status, body: await answer.text() }
}

/** Runs in the worker, and asks it as its page does. */
export function postToWorker({ address, body }) {
  const { port1: port, port2 } = new MessageChannel()
  const headers = { 'content-type': 'application/json' }
  const data = { url: new URL(address, location.origin).href, method: 'POST', headers, body, port: port2 }
  self.onmessage({ data })
  return new Promise((resolve) => {
    let status = 0
    let text = ''
    port.onmessage = ({ data: part }) => {
      if (part === null) resolve({ status, body: text })
      else if (part instanceof Uint8Array) text += new TextDecoder().decode(part)
      else status = part.status
    }
  })
}

/** Damages what the browser keeps. No tab of the site may be open. */
export async function damageKeptData() {
  const directory = await navigator.storage.getDirectory()
  for await (const handle of directory.values()) {
    const file = await handle.createWritable({ keepExistingData: true })
    await file.write({ type: 'write', position: 100, data: new Uint8Array(64) })
    await file.close()
  }
}

/** As a file manager does. */
export function dropFile({ name, base64 }) {
  const bytes = Uint8Array.from(atob(base64), (each) => each.charCodeAt(0))
  const dataTransfer = new DataTransfer()
  dataTransfer.items.add(new File([bytes], name))
  document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))
}

/** Of the browser. */
export function pretendLanguage(language) {
  Object.defineProperty(navigator, 'languages', { get: () => [language] })
}

/** As a link does. */
export function goToAddress(address) {
  location.hash = `#${address}`
}

/** Records what Live shows, after each change of the page. */
export function followLive() {
  const text = (element) => element?.textContent?.trim().replace(/\s+/g, ' ')
  const read = () => {
    const live = document.querySelector('.live')
    if (live === null) return undefined
    return {
      moment: live.getAttribute('data-moment') ?? undefined,
      upTo: Number(live.getAttribute('data-up-to')),
      isNewest: live.querySelector('.past') === null && document.querySelector('.live-frame span.slow') === null,
      about: text(live.querySelector('header p')),
      headline: text(live.querySelector('h2')),
      phase: text(live.querySelector('[aria-current=step]')),
      stores: [...live.querySelectorAll('.stage article')].map((card) => ({
        name: text(card.querySelector('.badge, .ring text')),
        role: text(card.querySelector('header strong')),
        term: text(card.querySelector('header .term')),
      })),
      // Between stores.
      messages: [...live.querySelectorAll('.stage .message:not(.reply)')].map(text),
      why: text(document.querySelector('aside[aria-label=Explanation] h2')),
    }
  }
  window.liveFrames = []
  let last
  const record = () => {
    const frame = read()
    const words = JSON.stringify(frame)
    if (frame !== undefined && words !== last) window.liveFrames.push(frame)
    last = words
  }
  record()
  // After all changes of one task.
  new MutationObserver(record).observe(document.body, {
    subtree: true,
    childList: true,
    characterData: true,
    attributes: true,
  })
}

/** What Live has shown since the last call, the present last. */
export function takeLiveFrames() {
  return window.liveFrames.splice(0, window.liveFrames.length)
}

/** Moves the focus as a slow machine does: the page handles the events that follow only 300 ms later. */
export function focusOnBusyPage(element) {
  element.focus()
  const untilMs = Date.now() + 300
  while (Date.now() < untilMs);
}

/** The texts whose first letter a style rule turns into a capital. */
export function capitalisedTexts() {
  return [...document.querySelectorAll('main *')]
    .filter((element) => getComputedStyle(element, '::first-letter').textTransform === 'uppercase')
    .map((element) => element.textContent)
}

/**
 * Describes the elements that a real pointer cannot click everywhere, because the system takes the click: in a drag region,
 * or under the window's buttons. Simulated clicks bypass the window system, so they cannot reveal this.
 */
export function hiddenFromPointer(
  selector = 'a[href], button, input, select, textarea, summary, label, [role^=menuitem], [role=option], [role=slider]',
) {
  // Chromium adds and subtracts the regions in document order, regardless of what is drawn on top.
  const regions = [...document.querySelectorAll('body *')].flatMap((element) => {
    const { appRegion, visibility } = getComputedStyle(element)
    return appRegion === 'none' || visibility !== 'visible' ? [] : [{ appRegion, box: element.getBoundingClientRect() }]
  })
  const contains = (box, x, y) => x >= box.left && x < box.right && y >= box.top && y < box.bottom
  const titleBar = navigator.windowControlsOverlay?.getTitlebarAreaRect() ?? new DOMRect()

  function obstacleAt(x, y) {
    if (y < titleBar.bottom && !contains(titleBar, x, y)) return "the window's buttons"
    return regions.findLast(({ box }) => contains(box, x, y))?.appRegion === 'drag' ? 'a drag region' : undefined
  }

  function describe(element) {
    const { left, right, top, bottom } = element.getBoundingClientRect()
    for (let y = Math.max(top, 0) + 1; y < Math.min(bottom, innerHeight); y += 4) {
      for (let x = Math.max(left, 0) + 1; x < Math.min(right, innerWidth); x += 4) {
        const obstacle = obstacleAt(x, y)
        if (obstacle !== undefined && element.contains(document.elementFromPoint(x, y))) {
          return [`"${(element.ariaLabel ?? element.textContent).trim()}" overlaps ${obstacle}.`]
        }
      }
    }
    return []
  }
  return [...document.querySelectorAll(selector)].flatMap(describe)
}
