import { protocol, shell, type Protocol, type Session, type WebContents } from 'electron'
import type { Api } from '../api/api'

const SCHEME = 'app'
const HOST = 'sandbox'

/** The origin from which the window loads the page. */
export const APP_ORIGIN = `${SCHEME}://${HOST}`

/** Whether a URL belongs to {@link APP_ORIGIN}. */
export function isOwnAddress(address: string): boolean {
  return address === APP_ORIGIN || address.startsWith(`${APP_ORIGIN}/`)
}

/** Registers the `app:` scheme as secure and fetchable. Call it once, before the app is ready. */
export function registerAppScheme(): void {
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges: { standard: true, secure: true, supportFetchAPI: true, stream: true } },
  ])
}

/** Serves the requests of the `app:` scheme through the API, without opening a port. */
export function serveAppScheme(sessionProtocol: Protocol, api: Pick<Api, 'handle'>): void {
  sessionProtocol.handle(SCHEME, (request) =>
    isOwnAddress(request.url) ? api.handle(request) : new Response('Unknown host.\n', { status: 404 }),
  )
}

/** Denies the page all permissions except notifications, which report new problems while the window is in the background. */
export function denyPermissions(session: Session): void {
  session.setPermissionRequestHandler((_contents, permission, respond) => respond(permission === 'notifications'))
  session.setPermissionCheckHandler((_contents, permission) => permission === 'notifications')
  session.setDevicePermissionHandler(() => false)
}

/** Blocks other addresses, further windows and embedded pages. Allowed links open in the browser. */
export function confineContents(contents: WebContents): void {
  contents.on('will-navigate', (event) => {
    if (!isOwnAddress(event.url)) event.preventDefault()
  })
  contents.on('will-redirect', (event) => {
    if (!isOwnAddress(event.url)) event.preventDefault()
  })
  contents.on('will-attach-webview', (event) => event.preventDefault())
  contents.setWindowOpenHandler(({ url }) => {
    openExternally(url)
    return { action: 'deny' }
  })
}

/**
 * Whether a URL may open in the user's browser. It must be https, because other schemes can start programs (`file:`,
 * `smb:`, `ms-msdt:`), and have no credentials, which are used to deceive.
 */
export function isOpenableExternally(address: string): boolean {
  let url: URL
  try {
    url = new URL(address)
  } catch {
    return false
  }
  return url.protocol === 'https:' && url.hostname !== '' && url.username === '' && url.password === ''
}

/** Opens a URL in the user's browser, and ignores a forbidden one. No other code opens URLs that a page can choose. */
export function openExternally(address: string): void {
  if (!isOpenableExternally(address)) return
  shell.openExternal(address).catch((error: unknown) => {
    process.stderr.write(`Cannot open ${address} in a browser: ${String(error)}\n`)
  })
}

/** Whether a URL names a blob that the page itself has created. Only those may be saved. */
export function isOwnBlob(address: string): boolean {
  return address.startsWith(`blob:${APP_ORIGIN}/`)
}
