import { beforeEach, describe, expect, it } from 'vitest'
import { FileOpener, type OpenedItem } from '#app/session/file-opener'
import type { Env } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { closedSession } from '#test/support/closed-session'

const RUN = 'dingo-lab 1\nseed 7\n'
const encode = (text: string) => new TextEncoder().encode(text)

let env: Env
let opened: string[]
let shown: OpenedItem[]
let files: FileOpener
beforeEach(async () => {
  env = simulatedEnv({ seed: 1 }).addNode('host').env
  opened = []
  shown = []
  files = new FileOpener({
    disk: env.disk,
    session: { ownView: closedSession },
    savedClusters: {
      open: (file) => Promise.resolve(void opened.push(`saved cluster of ${file.length} bytes`)),
    },
    workbench: { openFile: (name, text) => opened.push(`${name}: ${text}`) },
    lab: { open: (text, isFile) => Promise.resolve(void opened.push(isFile === true ? text : 'pasted')) },
  })
  files.onItem((item) => shown.push(item))
  await env.disk.makeDirectory('/home')
})

describe('opening a file', () => {
  it('looks at its content and not at its name', async () => {
    expect(await files.open('notes.txt', encode(`Look at this:\n\`\`\`\n${RUN}\`\`\`\n`))).toBe('/lab')
    expect(await files.open('run.lab', encode('DINGOCLU…'))).toBe('/overview')
    expect(await files.open('run.txt', encode('# dingo-sandbox operations 1\nreopen'))).toBe('/workbench?view=file')
    expect(opened).toEqual([
      expect.stringContaining(RUN),
      'saved cluster of 11 bytes',
      'run.txt: # dingo-sandbox operations 1\nreopen',
    ])
  })

  it('reads text that Windows PowerShell has saved as UTF-16', async () => {
    expect(await files.open('run.lab', Buffer.from(`\uFEFF${RUN}`, 'utf16le'))).toBe('/lab')
    expect(opened).toEqual([RUN])
  })

  it('refuses all other files in one sentence, also code of an engine', async () => {
    for (const content of ['', 'export default { name: "evil", open() {} }', '\u007fELF', '#!/bin/sh\nrm -rf /']) {
      await expect(files.open('run.lab', encode(content))).rejects.toMatchObject({
        code: 'FILE_UNKNOWN',
        message: expect.stringMatching(/^run\.lab is neither a run of the Lab [^.]*\(\.lab\)/) as string,
      })
    }
    expect(opened).toEqual([])
  })

  it('refuses texts that are longer than any run or list of operations', async () => {
    for (const beginning of [RUN, '# dingo-sandbox operations 1\n']) {
      const content = new Uint8Array(64 * 1024 * 1024 + 1)
      content.set(encode(beginning))
      await expect(files.open('long.ops', content)).rejects.toMatchObject({ code: 'RUN_FILE_INVALID' })
    }
    expect(opened).toEqual([])
  })
})

describe('a file or link from the desktop', () => {
  it('is shown by the page, also by one that is loaded later', async () => {
    await env.disk.replaceFile('/home/a.lab', encode(RUN))
    await files.openItem('/home/a.lab')
    expect(shown).toEqual([{ itemId: 1, name: 'a.lab', address: '/lab', error: undefined }])
    await files.openItem('dingodb-sandbox://learn?lesson=one-write&run=x')
    expect(files.last).toEqual({ itemId: 2, name: '', address: '/learn?lesson=one-write', error: undefined })
  })

  it('shows its error in the window, unless the user has refused it', async () => {
    await expect(files.openItem('/home/none.lab')).rejects.toMatchObject({ code: 'DISK_NOT_FOUND' })
    await expect(files.openItem('dingodb-sandbox://lab?run=abc')).rejects.toMatchObject({ code: 'LINK_INVALID' })
    await expect(files.openItem('dingodb-sandbox://shell?run=x')).rejects.toMatchObject({ code: 'LINK_INVALID' })
    expect(shown.map(({ name, error }) => [name, error?.code])).toEqual([
      ['none.lab', 'DISK_NOT_FOUND'],
      ['', 'LINK_INVALID'],
      ['', 'LINK_INVALID'],
    ])
  })
})
