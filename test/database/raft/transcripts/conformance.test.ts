import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { leaveOutWithout } from '../../../support/left-out'
import { DEFAULT_DIRECTORY } from './cli'
import { listTranscripts, replayFile } from './replay'

const directory = resolve(DEFAULT_DIRECTORY)
const paths = listTranscripts(directory)

describe('recorded Raft transcripts', () => {
  if (paths === undefined) {
    it('replays the recorded Raft transcripts', (context) => leaveOutWithout(context, DEFAULT_DIRECTORY))
  }
  for (const path of paths ?? []) {
    it(`matches the recorded transcript ${path.slice(directory.length + 1)}`, () => {
      const report = replayFile(directory, path)
      expect(report.difference).toBeUndefined()
      expect(report.passed).toBe(report.cases)
      expect(report.cases).toBeGreaterThan(0)
    })
  }
})
