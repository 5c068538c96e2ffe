import { open } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { runProgram } from '../program'

describe('ProcessOutput', () => {
  it('escapes control characters in text and JSON', async () => {
    const name = '\u001b[2J\u202e'
    expect((await runProgram([name])).stderr).toContain('Unknown command "\\u001b[2J\\u202e"')
    const { stderr } = await runProgram(['status', name, '--json'])
    expect(stderr).not.toMatch(/\p{Bidi_Control}|\p{Cc}(?!$)/u)
    expect(JSON.parse(stderr)).toMatchObject({ error: { message: expect.stringContaining(name) as string } })
  })

  it('fails with a reason when standard output cannot be written', async () => {
    // Opened for reading only, so that writes fail as on a full disk.
    const file = await open(import.meta.filename)
    try {
      const { status, stderr } = await runProgram(['--version'], '', file.fd)
      expect([status, stderr]).toEqual([1, expect.stringMatching(/^DISK_IO: Cannot write to standard output: EBADF/)])
    } finally {
      await file.close()
    }
  })
})
