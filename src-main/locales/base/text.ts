import { loadTexts, type IdsIn } from '../text'
import { en as addressErrors } from './address-errors/en'
import { en as advice } from './advice/en'
import { en as argumentErrors } from './argument-errors/en'
import { en as diskErrors } from './disk-errors/en'
import { en as inputErrors } from './input-errors/en'

export { english, readSentences } from '../text'

/** The English messages that code in base/ can use. */
export const baseTexts = {
  sentences: '{first} {second}',
  value: '{value}',
  advice,
  diskErrors,
  addressErrors,
  inputErrors,
  argumentErrors,
}

/** Creates a translatable text from a message id and its parameters. The compiler checks both. */
export const text = loadTexts(baseTexts)

declare module '../text' {
  interface TextIdsByGroup {
    base: IdsIn<typeof baseTexts>
  }
}
