import { usageError } from '#app/options/parse-options'
import { hexToBytes } from '#base/bytes/hex'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { english } from '#locales/app/text'
import { render } from '#locales/text'
import type { KeyCall } from '#tools/inspection/engines/key-call-search'
import { readKeyCalls } from '#tools/inspection/engines/key-calls'
import { writeWhole } from '../../files/file-writer'
import { parseStore } from '../cluster/store-commands'
import { defineCommand, exitStatus, printResult, programCommand } from '../command'
import { withClient } from '../connection'
import { writingOptions } from '../options'

/** The `engine calls` command, which lists the recorded calls of a store's engine that touched a key. */
export const callsCommand = defineCommand({
  details: `STORE is a name or an id, such as S3. KEY_HEX is the key as the raw engine stores it: "region compare --rows" prints it.
The command lists the writes and gets of the key, and the first sync, flush, compaction and restart after each write.
A store records its calls if its raw engine differs from that of the cluster, or with "cluster --record DIR". Otherwise, the exit status is 1.`,
  options: {
    'column-family': { placeholder: 'NAME', help: 'the column family of the key (default: default)' },
    save: {
      placeholder: 'FILE',
      help: 'save the recorded writes with their data, and reads of the key, for "engine replay"',
    },
    ...writingOptions,
  },
  async run(options, context) {
    const [store = '', hex = ''] = options.expectPositionals('STORE', 'KEY_HEX')
    const nodeId = parseStore(store)
    const key = hexToBytes(hex)
    if (key === undefined || key.length === 0)
      throw usageError(`"${hex}" is not a key in hex.`, 'Copy it from "region compare --rows".')
    const { 'column-family': columnFamily = 'default', save } = options
    return withClient(context, options, 'reads', async (_client, { reader }) => {
      context.output.progress('Searching the recorded calls')
      const { view, replayText } = await readKeyCalls(reader, { nodeId, columnFamily, key }, context.signal)
      const savedAs = view.isRecorded ? save : undefined
      if (savedAs !== undefined)
        await writeWhole(await context.openWriter(savedAs), [new TextEncoder().encode(replayText())])
      const values = view.values.map((value) => value && english(value))
      const result = {
        ...view,
        values,
        headline: english(view.headline),
        notes: view.notes.map((note) => render(note, { program: context.program })),
        savedAs,
      }
      const nextStep =
        savedAs === undefined
          ? 'To repeat them on your engine, add: --save calls.ops'
          : `Repeat them on your engine:\n${programCommand(context, `engine replay ${shellQuote(savedAs)} --engine ENGINE`)}`
      await printResult(context, options, result, () =>
        [
          ...(view.calls.length === 0
            ? [`${result.headline}.`]
            : [`${result.headline}:`, '', ...view.calls.map(formatCall), '']),
          ...result.notes,
          ...(view.isRecorded ? [`The recording has ${pluralize(view.writes, 'write')}. ${nextStep}`] : []),
        ].join('\n'),
      )
      return view.isRecorded ? exitStatus.ok : exitStatus.failed
    })
  },
})

function formatCall({ kind, atMs, write, operation, answer }: KeyCall): string {
  const number = write === undefined ? '' : `write ${write.toLocaleString('en')}`
  return `  ${new Date(atMs).toISOString()}  ${number.padEnd(13)}  ${operation || kind}${answer && `  -> ${answer}`}`
}
