// Keeps the files of the website, so that it works offline (docs/reference/website.md). It has no imports and no exports, because
// `emit-service-worker.ts` only removes its types and defines BUILD.

declare const BUILD: {
  /** Changes with the content of any file. */
  readonly version: string
  /** The script that `index.html` loads. Its name changes with that of any other script. */
  readonly entry: string
  /** The paths of the build's files, relative to this file. */
  readonly files: readonly string[]
}

interface LongEvent {
  waitUntil(work: Promise<unknown>): void
}

interface ServiceWorkerScope {
  readonly registration: ServiceWorkerRegistration
  readonly clients: {
    claim(): Promise<void>
    matchAll(options: { includeUncontrolled: true }): Promise<ReadonlyArray<{ readonly url: string }>>
  }
  skipWaiting(): Promise<void>
  oninstall: (event: LongEvent) => void
  onactivate: (event: LongEvent) => void
  onmessage: (event: LongEvent & MessageEvent<unknown>) => void
  onfetch: (event: { readonly request: Request; respondWith(response: Promise<Response>): void }) => void
}

const serviceWorker = self as unknown as ServiceWorkerScope
const folder = serviceWorker.registration.scope
const addressOf = (file: string) => new URL(file, folder).href
/** Other folders of the same site can have other copies of the website. */
const CACHE_PREFIX = `dingo-sandbox ${folder} `
const OWN_CACHE = CACHE_PREFIX + BUILD.version
const PAGE = addressOf('index.html')
/** If the server takes longer, the cached page starts. */
const PAGE_WITHIN_MS = 2_000

// It takes over at once, because it also serves tabs of older versions.
serviceWorker.oninstall = (event) => event.waitUntil(keepFiles().then(() => serviceWorker.skipWaiting()))
serviceWorker.onactivate = (event) => event.waitUntil(serviceWorker.clients.claim())

// A page sends the address of its script, and learns whether it has this version.
serviceWorker.onmessage = (event) => {
  const isSame = event.data === addressOf(BUILD.entry)
  event.ports[0]?.postMessage(isSame)
  // Pages that were reloaded with Shift have no service worker until it claims them.
  if (isSame) event.waitUntil(serviceWorker.clients.claim().then(deleteOldFiles))
}

serviceWorker.onfetch = (event) => {
  const { request } = event
  const [address = ''] = request.url.split(/[?#]/)
  if (request.method !== 'GET') return
  if (address === folder || address === PAGE) event.respondWith(newestPage(request))
  else if (address === addressOf('engine-frame.html') && request.destination !== 'document') {
    event.respondWith(keptFile(address).then(inSandbox))
  } else if (address.startsWith(addressOf('assets/')) || BUILD.files.map(addressOf).includes(address)) {
    event.respondWith(keptFile(address))
  }
}

/** Rejects unless it has all files of this version. The browser then tries again later. */
async function keepFiles(): Promise<void> {
  const cache = await caches.open(OWN_CACHE)
  await Promise.all(
    BUILD.files.map(async (file) => {
      const address = addressOf(file)
      // The names of assets change with their content.
      const response = await (file.startsWith('assets/') ? keptFile(address) : fetch(address, { cache: 'no-cache' }))
      const isOfOtherVersion = address === PAGE && !(await response.clone().text()).includes(BUILD.entry)
      // Some servers send the page for a file that they lack. Later versions would take it from here, too.
      const isStandIn = !file.endsWith('.html') && response.headers.get('content-type')?.includes('text/html') === true
      if (!response.ok || isOfOtherVersion || isStandIn)
        throw new Error(`The server does not have ${file} of this version.`)
      // Browsers refuse a page that came through a redirect.
      await cache.put(address, new Response(response.body, response))
    }),
  )
}

/**
 * Returns a file from this version's cache, else from that of an older version that a tab still runs, else from the
 * server.
 */
async function keptFile(address: string): Promise<Response> {
  return (await inCache(address, OWN_CACHE)) ?? (await inCache(address)) ?? fetch(address)
}

/**
 * Looks a file up in the cache. A failure of the browser's storage counts as a miss, because the server still has the
 * file.
 */
function inCache(address: string, cacheName?: string): Promise<Response | undefined> {
  return caches.match(address, { ignoreVary: true, ...(cacheName && { cacheName }) }).catch(() => undefined)
}

/** Asks the server first, so that a reload always brings the newest version. */
async function newestPage(request: Request): Promise<Response> {
  const kept = await inCache(PAGE, OWN_CACHE)
  if (kept === undefined) return fetch(request)
  const fresh = fetch(request, { cache: 'no-cache' }).then(
    (response) => (response.status < 500 ? response : kept),
    () => kept,
  )
  return Promise.race([fresh, new Promise<Response>((resolve) => setTimeout(resolve, PAGE_WITHIN_MS, kept))])
}

/** Frames with the attribute `sandbox` bypass service workers. This header does the same as the attribute. */
function inSandbox(response: Response): Response {
  const copy = new Response(response.body, response)
  copy.headers.append('content-security-policy', 'sandbox allow-scripts')
  return copy
}

/** Deletes the caches of other versions, but only if no other tab may need them. */
async function deleteOldFiles(): Promise<void> {
  const names = await caches.keys()
  const tabs = await serviceWorker.clients.matchAll({ includeUncontrolled: true })
  const { installing, waiting } = serviceWorker.registration
  if (installing !== null || waiting !== null || tabs.filter(({ url }) => url.startsWith(folder)).length > 1) return
  const old = names.filter((name) => name.startsWith(CACHE_PREFIX) && name !== OWN_CACHE)
  await Promise.all(old.map((name) => caches.delete(name)))
}
