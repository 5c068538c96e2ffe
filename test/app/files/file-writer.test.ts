import { execFileSync } from 'node:child_process'
import { constants } from 'node:fs'
import { mkdir, mkdtemp, open, readdir, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { readChunks } from '#app/cli/row-files/file-streams'
import { openWriter, writeWhole } from '#app/files/file-writer'
import { findWriteTarget } from '#app/files/write-target'
import { needsLinux, needsUnix } from '#test/support/skip'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'file-streams-'))
})
afterEach(() => rm(folder, { recursive: true }))

const { signal } = new AbortController()

const save = async (path: string, content: string) => writeWhole(await openWriter(path), [Buffer.from(content)])

async function read(path: string, until = signal) {
  const parts: Uint8Array[] = []
  for await (const part of readChunks(path, until)) parts.push(part)
  return parts
}

it('writes a file in parts, replaces an older one, and reads it in parts', async () => {
  const path = join(folder, 'rows')
  for (const count of [40, 3]) {
    const file = await openWriter(path)
    for (let part = 0; part < count; part += 1) await file.write(new Uint8Array(10_000).fill(part))
    await file.finish()
  }
  expect(await readdir(folder)).toEqual(['rows'])
  const parts = await read(path)
  expect(Buffer.concat(parts)).toEqual(Buffer.concat([0, 1, 2].map((part) => new Uint8Array(10_000).fill(part))))
  if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600)
})

it('keeps an older file until the new one is complete', async () => {
  const path = join(folder, 'rows')
  await writeFile(path, 'old')
  const file = await openWriter(path)
  await file.write(Uint8Array.of(1))
  expect(Buffer.concat(await read(path)).toString()).toBe('old')
  expect(await file.abandon()).toBe(`${path}.partial`)
  expect(Buffer.concat(await read(path)).toString()).toBe('old')
  expect(Buffer.concat(await read(`${path}.partial`))).toEqual(Buffer.of(1))
  // Nothing was written, so no second partial file remains.
  expect(await (await openWriter(path)).abandon()).toBeUndefined()
  expect((await readdir(folder)).sort()).toEqual(['rows', 'rows.partial'])
})

it('writes through links and to pipes', needsUnix('mkfifo'), async () => {
  const path = join(folder, 'rows')
  await writeFile(path, 'old')
  await symlink(path, join(folder, 'link'))
  const file = await openWriter(join(folder, 'link'))
  await file.write(Uint8Array.of(1))
  await file.finish()
  expect(Buffer.concat(await read(path))).toEqual(Buffer.of(1))
  const pipe = join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  const reading = read(pipe)
  const writer = await openWriter(pipe)
  await writer.write(Uint8Array.of(2))
  await writer.finish()
  expect(Buffer.concat(await reading)).toEqual(Buffer.of(2))
})

it('says which file cannot be read or written', async () => {
  const path = join(folder, 'missing', 'rows')
  const error = { code: 'DISK_NOT_FOUND', message: `Cannot read ${path}: there is no such file or folder.` }
  await expect(read(path)).rejects.toMatchObject(error)
  await expect(openWriter(path)).rejects.toMatchObject({ code: 'DISK_NOT_FOUND' })
})

it('does not mistake an interrupted file for a complete one', async () => {
  const path = join(folder, 'rows')
  await (await openWriter(path)).finish()
  await expect(read(path, AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' })
})

it('follows a chain of links to a file that does not exist yet, and keeps the links', needsUnix('links'), async () => {
  await mkdir(join(folder, 'a', 'b'), { recursive: true })
  await symlink('a/b', join(folder, 'short'))
  await symlink('../real', join(folder, 'a', 'b', 'second'))
  await symlink('short/second', join(folder, 'first'))
  for (const content of ['created', 'replaced']) {
    await save(join(folder, 'first'), content)
    expect(await readlink(join(folder, 'first'))).toBe('short/second')
    expect(await readFile(join(folder, 'a', 'real'), 'utf8')).toBe(content)
  }
})

it('refuses a folder and a loop of links', needsUnix('links'), async () => {
  await symlink('loop', join(folder, 'loop'))
  for (const path of [folder, join(folder, 'loop')])
    await expect(save(path, 'new')).rejects.toMatchObject({ code: 'DISK_IO' })
  expect(await readlink(join(folder, 'loop'))).toBe('loop')
})

it.for(['a', 'w'])(
  'continues a file that the caller has opened with the flag %s',
  needsUnix('/dev/fd'),
  async (flag) => {
    const log = await open(join(folder, 'log'), flag)
    onTestFinished(() => log.close())
    await symlink(`/dev/fd/${log.fd}`, join(folder, 'link'))
    await log.write('1')
    await save(`/dev/fd/${log.fd}`, '2')
    await save(join(folder, 'link'), '3')
    await log.write('4')
    expect(await readFile(join(folder, 'log'), 'utf8')).toBe('1234')
  },
)

it('does not change a file that the caller has opened for reading', needsUnix('/dev/fd'), async () => {
  await writeFile(join(folder, 'input'), 'old')
  const input = await open(join(folder, 'input'))
  onTestFinished(() => input.close())
  await expect(save(`/dev/fd/${input.fd}`, 'new')).rejects.toMatchObject({ code: 'DISK_IO' })
  expect(await readFile(join(folder, 'input'), 'utf8')).toBe('old')
})

it('neither writes to nor inherits the mode of a file that has the partial name', needsUnix('links'), async () => {
  const path = join(folder, 'rows')
  for (const name of ['rows', 'other']) await writeFile(join(folder, name), 'old', { mode: 0o644 })
  await symlink('other', `${path}.partial`)
  await save(path, 'new')
  expect(await readFile(join(folder, 'other'), 'utf8')).toBe('old')
  expect((await stat(path)).mode & 0o777).toBe(0o600)
})

it('does not mix the content of two writers of one file', async () => {
  const path = join(folder, 'rows')
  const slowWriter = await openWriter(path)
  await slowWriter.write(Buffer.from('slow'))
  await save(path, 'much faster')
  await slowWriter.finish()
  expect(await readFile(path, 'utf8')).toBe('slow')
})

it('leaves only the old file if the content fails halfway', async () => {
  const path = join(folder, 'rows')
  await writeFile(path, 'old')
  function* chunks() {
    yield Buffer.from('half')
    throw new Error('broken')
  }
  await expect(writeWhole(await openWriter(path), chunks())).rejects.toThrow('broken')
  expect([await readdir(folder), await readFile(path, 'utf8')]).toEqual([['rows'], 'old'])
})

it('waits for the reader of a pipe unless it is interrupted', needsUnix('mkfifo'), async () => {
  const pipe = join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  await expect(openWriter(pipe, AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' })
  const content = '0123456'.repeat(100_000)
  const [, received] = await Promise.all([save(pipe, content), readFile(pipe, 'utf8')])
  expect(received).toBe(content)
})

it.each([
  ['NUL', String.raw`\\.\NUL`],
  [String.raw`\\.\pipe\rows`, String.raw`\\.\pipe\rows`],
])('does not take %s for a regular file on Windows', async (name, path) => {
  expect(await findWriteTarget(name, 'win32')).toEqual({ kind: 'stream', path })
})

it('refuses the descriptor of a pipe that the program itself reads', needsLinux('the modes in /proc'), async () => {
  const pipe = join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  const ends = [await open(pipe, constants.O_RDONLY | constants.O_NONBLOCK), await open(pipe, 'w')]
  for (const end of ends) onTestFinished(() => end.close())
  for (const { fd } of ends) await expect(save(`/dev/fd/${fd}`, 'lost')).rejects.toThrow('not passed to this program')
})

it('refuses an empty path before anything is written', async () => {
  await expect(openWriter('')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

it.for(['n'.repeat(255), '行'.repeat(85)])(
  'saves a file with the longest possible name (%#)',
  needsUnix('long paths'),
  async (name) => {
    await save(join(folder, name), 'rows')
    expect(await readdir(folder)).toEqual([name])
  },
)
