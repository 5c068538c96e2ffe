import { expect, it } from 'vitest'
import { saveFinding } from '#app/cli/engine/findings'

it('replaces nothing beside a saved failure that the user has renamed', async () => {
  const replaced: string[] = []
  const replace = async (path: string) => void replaced.push(path)
  const ignore = async () => undefined
  const openWriter = async (path: string) => ({ write: ignore, finish: () => replace(path), abandon: ignore })
  const files = { createFile: ignore, openWriter, replaceFolder: replace }
  const finding = { title: 'wrong', allOutput: 'printed', replayedFile: 'engine-failures/mine.ops' }
  const { file } = await saveFinding(files, 'differential', finding, String)
  expect([file, replaced]).toEqual(['engine-failures/mine.ops', [expect.stringMatching(/\/[\da-f]{8}\.log$/)]])
})
