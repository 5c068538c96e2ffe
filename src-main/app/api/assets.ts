import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Preferences } from '../session/preferences'

/** Returns the file at a path such as `/assets/a.js`. Only a development server uses the query, which includes `?`. */
export type Assets = (path: string, query: string) => Promise<Response | undefined>

const contentTypes: Readonly<Record<string, string>> = {
  css: 'text/css; charset=utf-8',
  html: 'text/html; charset=utf-8',
  ico: 'image/x-icon',
  js: 'text/javascript; charset=utf-8',
  json: 'application/json; charset=utf-8',
  map: 'application/json; charset=utf-8',
  png: 'image/png',
  svg: 'image/svg+xml',
  woff2: 'font/woff2',
}

/** Matches a safe path segment. It rejects `..`, hidden files, drive letters and separators. */
const SAFE_SEGMENT = /^[A-Za-z0-9_][A-Za-z0-9._-]*$/
/** No built file has a longer path, and a much longer one makes the disk fail. */
const MAX_PATH_LENGTH = 200

/** Serves the built files under `root`, an absolute path in Disk's notation, and nothing outside it. */
export function assetsOnDisk(disk: Pick<Disk, 'readFile'>, root: string): Assets {
  return async (path) => {
    const segments = safeSegments(path)
    const type = contentTypes[/\.([a-z0-9]+)$/.exec(path)?.[1] ?? '']
    if (segments === undefined || type === undefined) return undefined
    let bytes: Uint8Array
    try {
      bytes = await disk.readFile([root, ...segments].join('/'))
    } catch (error) {
      if (SandboxError.is(error, 'DISK_NOT_FOUND')) return undefined
      throw error
    }
    // File names under `assets` contain a hash of the content, so browsers may cache them for good.
    const cacheControl = segments[0] === 'assets' ? 'public, max-age=31536000, immutable' : 'no-cache'
    return new Response(bytes as Uint8Array<ArrayBuffer>, {
      headers: { 'content-type': type, 'content-length': String(bytes.byteLength), 'cache-control': cacheControl },
    })
  }
}

function safeSegments(path: string): readonly string[] | undefined {
  if (path.length > MAX_PATH_LENGTH) return undefined
  const segments = path.split('/').slice(1)
  return segments.length > 0 && segments.every((name) => SAFE_SEGMENT.test(name)) ? segments : undefined
}

const ROOT_ELEMENT = /<html lang="[^"]*">/

/**
 * Adds the chosen theme and language to the root element, so that the first paint is right. `data-served` signals to the page
 * that a program serves it: as a plain website, it runs the cluster itself.
 */
export function withPreferences(page: string, { theme, language }: Preferences): string {
  const themeAttribute = theme === 'system' ? '' : ` data-theme="${theme}"`
  const languageAttribute = language === 'system' ? '' : ` data-language="${language}"`
  return page.replace(ROOT_ELEMENT, `<html lang="en" data-served${themeAttribute}${languageAttribute}>`)
}
