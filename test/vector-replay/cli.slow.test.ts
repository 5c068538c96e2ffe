import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { recordedVectorCalls, replayVectorCalls } from './cli'
import { knownDifferences } from './known-differences'

it('answers the recorded vector calls as DingoDB does, except for the known differences', async () => {
  const { report, intended } = await replayVectorCalls(recordedVectorCalls)
  expect(report.differences).toEqual(new Map())
  const listed = Object.values(knownDifferences).flat()
  expect(listed.filter((name) => !intended.has(name))).toEqual([])
  expect(intended.size).toBe(45)
  expect(report.passed).toBe(453)
})

it('replays another folder, and names the field that differs and the line that is damaged', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dingo-vectors-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const recorded = gunzipSync(await readFile(join(recordedVectorCalls, 'bruteforce-index.jsonl.gz'))).toString()
  await writeFile(join(directory, 'changed.jsonl'), `${recorded.replace('EILLEGAL_PARAMTETERS', 'EVECTOR_EMPTY')}{\n`)
  const { report } = await replayVectorCalls(directory)
  expect(report.differences).toEqual(
    new Map([
      ['changed.jsonl', [expect.stringMatching(/^line 8: /)]],
      [
        'bruteforce-index',
        [
          '7 bruteforce-index-add-wrong-dimension: error.errcode: expected "EVECTOR_EMPTY", found "EILLEGAL_PARAMTETERS"',
        ],
      ],
    ]),
  )
})
