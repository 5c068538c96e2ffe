import { once } from 'node:events'
import { inspect } from 'node:util'
import { SimulatedProgram, type PageCall } from './simulated-program'
import { takeLabLesson } from './take-lab-lesson'

let program: SimulatedProgram

const functions = {
  /** Replaces the program. */
  open: async (stores: number, hasAddedEngine = false) => {
    program = await SimulatedProgram.open(stores, hasAddedEngine)
  },
  pass: (calls: readonly PageCall[], maxMs: number) => program.pass(calls, maxMs),
  truth: () => program.truth,
  takeLabLesson,
}

export type ProgramFunctions = typeof functions

/** Calls these functions for the parent process, one at a time. A failure ends the process. */
export async function main(): Promise<number> {
  process.on('message', ([name, ...parameters]: [keyof ProgramFunctions, ...unknown[]]) => {
    const called = functions[name] as (...given: unknown[]) => unknown
    Promise.resolve(called(...parameters)).then(
      (result) => process.send?.([result]),
      // Simulations catch unhandled rejections, so the parent would wait forever.
      (thrown: unknown) => process.stderr.write(`${inspect(thrown)}\n`, () => process.exit(1)),
    )
  })
  process.send?.([])
  await once(process, 'disconnect')
  return 0
}
