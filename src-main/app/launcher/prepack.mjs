/** The entry of npm's `prepack` script. It builds the program, because the npm package has no sources. */
import { buildWhenStale } from './build.mjs'

await buildWhenStale()
