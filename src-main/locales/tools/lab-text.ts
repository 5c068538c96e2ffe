import { typedParameters } from '../database/parameters'
import { loadTexts, type IdsIn } from '../text'
import { en as application } from './application/en'
import { en as labErrors } from './lab-errors/en'
import { en as labRequests } from './lab-requests/en'
import { en as lab } from './lab/en'
import { en as story } from './story/en'
import { toolsTexts } from './text'
import { en as violations } from './violations/en'

/** The English messages of the simulation and the Lab. They are separate, because most commands need none of them. */
export const labTexts = { application, labErrors, labRequests, lab, story, violations }

/** Creates a translatable text from a message of the Lab or of tools/. The compiler checks its id and parameters. */
export const text = Object.assign(loadTexts({ ...toolsTexts, ...labTexts }), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    lab: IdsIn<typeof labTexts>
  }
}
