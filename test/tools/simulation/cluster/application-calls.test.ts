import fc from 'fast-check'
import { expect, it } from 'vitest'
import { Replay } from '#tools/simulation/cluster/replay'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { decodeValue, encodeValue, formatCall } from '#tools/simulation/common/application-calls'

const HEAD = 'dingo-lab 1\nseed 1\ncluster 1+1\n'

it('decodes each value of a call as it was', () => {
  const key = fc.constantFrom('a', '$bytes', '$handle', '$fields', '__proto__')
  const values = [
    fc.string({ unit: 'binary' }),
    fc.double(),
    fc.bigInt(),
    fc.uint8Array(),
    fc.constantFrom(null, undefined, true),
  ]
  fc.assert(
    fc.property(fc.anything({ key, values }), (value) => {
      expect(
        decodeValue(
          encodeValue(value, () => undefined),
          { bytes: (bytes) => bytes, handle: String },
        ),
      ).toEqual(value)
    }),
    { seed: 1 },
  )
})

it('shows a call on one short line, even with long or unprintable arguments', () => {
  const args = encodeValue(['a\n\u202e', Uint8Array.of(0, 255), 'x'.repeat(1_000), { ttlMs: 5 }], () => undefined)
  expect(formatCall({ target: 'jobs', method: 'put', args })).toBe(
    `jobs.put('a\\n\\u{202e}', '\\x00ff', '${'x'.repeat(35)}…, { ttlMs: 5 })`,
  )
})

it.each(['{}', '[', '[{"$bigint":"x"}]', '[{"$fields":1}]'])('refuses a run file with the arguments %s', (args) => {
  expect(() => parseRun(`${HEAD}@0 call a.ts:1 client tables ${args}`)).toThrow(/^Line 4/)
})

it('refuses a run file whose calls would take too much memory', () => {
  const call = (method: string, ...args: unknown[]) => `@0 call a.ts:1 client ${method} ${JSON.stringify(args)}\n`
  const keys = Array.from({ length: 1_000 }, (_, index) => String(index))
  expect(() => parseRun(HEAD + call('createTable', 'a', { splitAt: keys }).repeat(5))).toThrow(/^Line 8/)
  expect(() => parseRun(HEAD + call('put', 'a', 'x'.repeat(200_000)) + call('getMany', keys))).toThrow(/^Line 5/)
})

it('lets a run file call only the methods of the library', async () => {
  const replay = await Replay.start(parseRun(HEAD).settings)
  const { application } = replay.workload
  application.connect(1_000)
  for (const [target, method] of [
    ['client', 'constructor'],
    ['client', '__defineGetter__'],
    ['process', 'exit'],
  ] as const) {
    const call = await application.call({ site: '', target, method, args: '[]' })
    expect(call.error?.code).toBe('INVALID_ARGUMENT')
  }
})
