import { describeIndexSummary, invalidVectorsText, type IndexSummary } from '#database/model/index-summary'
import { english, text } from '#locales/app/text'
import { rebuildIndex } from '#tools/operations/rebuild-index'
import { defineCommand, exitStatus, printResult } from '../command'
import { withClient } from '../connection'
import { writingOptions } from '../options'
import { forceChangeOption, parseRegionId } from '../regions/region-commands'

/** The `region rebuild-index` command, which makes a region's leader in DingoDB build its vector index again. */
export const rebuildIndexCommand = defineCommand({
  details: `The leader builds a new index while the old one keeps answering searches, so it needs memory for both.
The command waits up to ten minutes, then counts the vectors. The exit status is 5 if the build fails, or the new index lacks vectors.`,
  options: {
    ...forceChangeOption,
    'no-wait': { help: 'do not wait for the build; "region show" shows the index' },
    ...writingOptions,
  },
  async run(options, context) {
    const [regionText = ''] = options.expectPositionals('REGION')
    const regionId = parseRegionId(regionText)
    return withClient(context, options, 'writes', async (_client, { reader }) => {
      const { signal, output } = context
      const name = `region ${regionId}`
      const { storeId, index, isUncounted } = await rebuildIndex(reader, regionId, {
        signal,
        force: options.force,
        wait: !options['no-wait'],
        timeoutMs: options.timeout,
        onWait: (leaderId) => output.progress(`Waiting for ${reader.nodeNames.phrase(leaderId)} to build the index`),
      })
      if (index === undefined)
        return printResult(
          context,
          options,
          { regionId, storeId, done: false },
          () => `Rebuilding the index of ${name}.`,
        )
      if (isUncounted) output.note(english(text('indexState.uncounted', { count: 1 })))
      const done = index.state === 'ready' || index.state === 'rebuilding'
      await printResult(context, options, { regionId, storeId, done, index }, () => resultText(name, index, done))
      return done ? exitStatus.ok : exitStatus.findings
    })
  },
})

function resultText(name: string, index: IndexSummary, isDone: boolean): string {
  const state = english(describeIndexSummary(index))
  if (isDone) return `Rebuilt the index of ${name}: ${state}.`
  const reason = 'Look for the reason in the log of its leader.'
  const cause = index.invalidIds === undefined ? reason : english(invalidVectorsText(index.invalidIds))
  return `The index of ${name} is not repaired. Index: ${state}.\n${cause}`
}
