/**
 * Modules and workers load only with both of the first two. The others are for the link to the website, which would
 * otherwise not open, or open without downloads and forms. The notices in index.html name the same.
 */
export const EMBED_SANDBOX = 'allow-scripts allow-same-origin allow-popups allow-popups-to-escape-sandbox'

const SIZE = 'width: 100%; max-width: 960px; height: auto; aspect-ratio: 3 / 2; min-height: 360px; border: 0'

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '"': '&quot;', '<': '&lt;', '>': '&gt;' }

/**
 * The HTML that shows a part of the website in another page (docs/reference/embedding.md).
 *
 * @param website the address of its page; its query and hash are dropped
 * @param address within the page, such as `/learn?lesson=one-write`
 */
export function embedCode(website: string, address: string, title: string): string {
  const { origin, pathname } = new URL(website)
  const attributes = {
    title,
    // Firefox ignores it after `src`.
    loading: 'lazy',
    // `auto` is the default. It shows writers where to choose, if their page is always light or always dark.
    src: `${origin}${pathname}?embed&theme=auto#${address}`,
    sandbox: EMBED_SANDBOX,
    // For editors that remove `style`.
    width: '720',
    height: '480',
    style: SIZE,
  }
  const written = Object.entries(attributes).map(
    ([name, value]) => `${name}="${value.replace(/[&"<>]/g, (sign) => ENTITIES[sign] ?? sign)}"`,
  )
  return `<iframe ${written.join(' ')}></iframe>`
}
