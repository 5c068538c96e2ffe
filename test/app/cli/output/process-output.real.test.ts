import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { temporaryDirectory } from '#test/window/support/temporary-directory'
import { BIN, runProgram } from '../program'

describe('ProcessOutput', () => {
  it('escapes control characters in text and JSON', async () => {
    const name = '\u001b[2J\u202e'
    expect((await runProgram([name])).stderr).toContain('Unknown command "\\u001b[2J\\u202e"')
    const { stderr } = await runProgram(['status', name, '--json'])
    expect(stderr).not.toMatch(/\p{Bidi_Control}|\p{Cc}(?!$)/u)
    expect(JSON.parse(stderr)).toMatchObject({ error: { message: expect.stringContaining(name) as string } })
  })

  it('keeps running after the readers of its output have left, and ends with its own status', async () => {
    const folder = temporaryDirectory()
    onTestFinished(() => folder.remove())
    function endOf(script: string) {
      const child = spawn(process.execPath, [BIN, 'shell'], { cwd: folder.path })
      child.stdout.destroy()
      child.stderr.destroy()
      child.stdin.end(script)
      return once(child, 'close')
    }
    // A script that fails late has status 1, like a crash, so it would prove nothing.
    expect(await endOf('unknown\n')).toEqual([2, null])
    expect(await endOf('completion bash\ncompletion bash\nengine new last.mjs\n')).toEqual([0, null])
    expect(await readFile(join(folder.path, 'last.mjs'), 'utf8')).not.toBe('')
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
