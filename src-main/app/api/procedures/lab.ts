import { z } from 'zod'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { procedure, router } from '../trpc'
import { id } from './inputs'

const plantedBugNames = [
  'early-answers',
  'early-results',
  'long-leases',
  'double-writes',
] as const satisfies readonly PlantedBugName[]
const branch = z.string().max(256)
const position = z.strictObject({ branch, event: z.int().min(0) })
const linkPosition = position.extend({
  regionId: id.optional(),
  sight: z.strictObject({ what: z.string().regex(/^[\w.-]{1,128}$/), atMs: z.int().min(0), after: z.int() }).optional(),
})

/** The procedures of the Lab, which runs simulated clusters. The topic `lab` reports progress. */
export const labRouter = router({
  get: procedure.query(({ ctx }) => ctx.lab.view),
  examples: procedure.query(({ ctx }) => ctx.lab.examples()),
  openExample: procedure
    .input(z.strictObject({ exampleId: z.string().max(64) }))
    .mutation(({ ctx, input }) => ctx.lab.openExample(input.exampleId)),
  /** Opens a run file or a link, and returns the link's target. Both are safe: they can only run a simulation. */
  open: procedure.input(z.strictObject({ text: z.string() })).mutation(({ ctx, input }) => ctx.lab.open(input.text)),
  /** Reopens the run that the current one has replaced. */
  openPrevious: procedure.mutation(({ ctx }) => ctx.lab.openPrevious()),
  /** Returns the recording of a branch for the time bar. The branch must be `done`. */
  recording: procedure.input(z.strictObject({ branch })).query(({ ctx, input }) => ctx.lab.recording(input.branch)),
  /** Returns the data that a page needs to draw a region at any event of the branch. */
  region: procedure
    .input(z.strictObject({ branch, regionId: id }))
    .query(({ ctx, input }) => ctx.lab.region(input.branch, input.regionId)),
  /** Begins a branch with actions in the language of run files. Returns its name. */
  act: procedure
    .input(z.strictObject({ position, actions: z.array(z.string().max(1_000)).min(1).max(100) }))
    .mutation(({ ctx, input }) => ctx.lab.act(input.position, input.actions)),
  /** Shows the cluster at a position on the other screens; `remote.lab` of the session has the position. */
  look: procedure
    .input(z.strictObject({ position }))
    .mutation(({ ctx, input }) => ctx.lab.showPosition(input.position)),
  /** Makes the other screens show the open cluster again, after `look`. */
  leave: procedure.mutation(({ ctx }) => ctx.lab.leave()),
  removeBranch: procedure
    .input(z.strictObject({ branch }))
    .mutation(({ ctx, input }) => ctx.lab.removeBranch(input.branch)),
  /** Simulates more events after `run.pausedAfter`. Call it only after the user has clicked. */
  resume: procedure.mutation(({ ctx }) => ctx.lab.resume()),
  /** Searches for a run that violates an invariant, and shrinks it. The topic `lab` reports progress. */
  search: procedure
    .input(z.strictObject({ bug: z.enum(plantedBugNames).optional() }))
    .mutation(({ ctx, input }) => ctx.lab.search(input.bug)),
  /** Shrinks a branch that violates an invariant, as `search` does with the run that it finds. */
  shorten: procedure.input(z.strictObject({ branch })).mutation(({ ctx, input }) => ctx.lab.shrink(input.branch)),
  /** Records whether the Lab screen is visible. Shrinking pauses while the screen is hidden. */
  setShown: procedure
    .input(z.strictObject({ isShown: z.boolean() }))
    .mutation(({ ctx, input }) => ctx.lab.setShown(input.isShown)),
  /** Opens the shortest failing run found so far. Shrinking continues. */
  openFinding: procedure.mutation(({ ctx }) => ctx.lab.openFinding()),
  /** Stops the search without changing the open run. A run that was found stays available until the next call. */
  stopSearch: procedure.mutation(({ ctx }) => ctx.lab.stopSearch()),
  /** Returns the run and its branches as the text of a file, small enough to paste into an issue. */
  text: procedure.query(({ ctx }) => ctx.lab.text()),
  /** Returns a link to a position in this run, such as `/lab?run=…&event=830`. */
  link: procedure
    .input(z.strictObject({ position: linkPosition }))
    .query(({ ctx, input }) => ctx.lab.link(input.position)),
  /** Returns the link for the address bar. A run that is too long for a link has `long=…` instead of `run=…`. */
  address: procedure
    .input(z.strictObject({ position: linkPosition }))
    .query(({ ctx, input }) => ctx.lab.address(input.position)),
})
