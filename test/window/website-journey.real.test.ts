import { describe } from 'vitest'
import { beginJourney, takeFirstSteps } from './support/journey'
import { asWebsite } from './support/window-hosts'

describe('a first-time user of the website', () => {
  takeFirstSteps(beginJourney(asWebsite))
})
