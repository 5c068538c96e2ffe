import { readFile } from 'node:fs/promises'
import type { Plugin } from 'vite'
import { PREVIEW_PICTURE } from './common/website'

/**
 * The tags that name the picture. Most chats show it only if its address is absolute.
 *
 * @param website its address, if the build knows it
 * @throws if that is not a valid URL
 */
export function previewTags(website: string | undefined) {
  if (website && !/^https?:\/\/[^\s?#]+$/.test(website)) {
    throw new Error(`WEBSITE_URL must look like https://example.org/sandbox/, but is "${website}".`)
  }
  const picture = website ? `${website.replace(/\/$/, '')}/${PREVIEW_PICTURE}` : PREVIEW_PICTURE
  // No og:url: chats would open it instead of the link, which has the run after its `#`.
  const attributes = [
    { property: 'og:image', content: picture },
    { property: 'og:image:width', content: '1200' },
    { property: 'og:image:height', content: '630' },
    {
      property: 'og:image:alt',
      content: 'Three stores with their Raft logs, while the leader sends a write to a follower',
    },
    { name: 'twitter:card', content: 'summary_large_image' },
    { name: 'twitter:image', content: picture },
  ]
  return attributes.map((attrs) => ({ tag: 'meta', attrs, injectTo: 'head' as const }))
}

/** Adds the picture that chats show for links to the website. @param source its path */
export const addLinkPreview = (source: string, website: string | undefined): Plugin => ({
  name: 'link-preview',
  apply: 'build',
  transformIndexHtml: () => previewTags(website),
  async generateBundle() {
    this.emitFile({ type: 'asset', fileName: PREVIEW_PICTURE, source: await readFile(source) })
  },
})
