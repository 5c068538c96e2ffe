import { LINK_SCHEME } from '../shared/links'
import { WEBSITE_URL } from '../shared/website'

/** To the website if it is published, otherwise to the desktop program. @param address within the page, such as `/live` */
export const linkToPage = (address: string): string =>
  WEBSITE_URL === undefined ? `${LINK_SCHEME}:/${address}` : `${WEBSITE_URL}#${address}`
