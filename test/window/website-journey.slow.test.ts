import { describe } from 'vitest'
import { beginJourney } from './support/journey'
import { asWebsite } from './support/window-hosts'

describe('a first-time user of the website', () => {
  beginJourney(asWebsite)
})
