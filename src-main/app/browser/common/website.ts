/** The URL of this program's website, with a trailing slash, or undefined until the website is published. */
export const WEBSITE_URL: string | undefined = undefined

/** The website's own files in the browser's storage (OPFS). Other pages of the same site can have files there, too. */
export const JOURNAL_FILES = ['disk-a.journal', 'disk-b.journal'] as const

/** The image beside `index.html` that chat apps show as a link preview. Visitors never load it. */
export const PREVIEW_PICTURE = 'preview.png'
