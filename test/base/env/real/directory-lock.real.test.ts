import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { LOCK_FILE_NAME } from '#base/env'
import { RealDisk } from '#base/env/real'
import { lockHolder } from '#base/env/real/directory-lock'
import { mayBeAlive, ownIdentity, type ProcessIdentity } from '#base/env/real/processes/process-identity'
import { holderFile } from '#test/support/holder-file'
import { pretendPlatform } from '#test/support/pretend-platform'
import { needsLinux, needsUnix } from '#test/support/skip'

/** Another process that takes and releases locks on request. */
class Holder {
  readonly child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string>

  constructor(script: string) {
    this.child = spawn(process.execPath, [script])
    this.child.stderr.pipe(process.stderr)
    this.#lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]()
  }

  async says(): Promise<string> {
    const { value, done } = await this.#lines.next()
    return done === true ? 'nothing' : value
  }

  async asked(line: string): Promise<string> {
    this.child.stdin.write(`${line}\n`)
    return this.says()
  }

  async kill(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return
    const exit = once(this.child, 'exit')
    this.child.kill('SIGKILL')
    await exit
  }
}

/** Makes `rename` refuse an existing folder, even an empty one, as it does on Windows. */
const WINDOWS_RENAME = `
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
const { rename } = fs
fs.rename = (from, to) =>
  existsSync(to) ? Promise.reject(Object.assign(new Error('not empty'), { code: 'ENOTEMPTY' })) : rename(from, to)
syncBuiltinESMExports()
`

describe.each([
  ['as on this system', ''],
  ['as on Windows', WINDOWS_RENAME],
])('directory lock between processes, with renames %s', (_, preparation) => {
  let scripts: string
  let script: string
  let directory: string
  const holders: Holder[] = []
  const disk = new RealDisk()

  beforeAll(async () => {
    scripts = await mkdtemp(join(tmpdir(), 'lock-holder-'))
    const root = resolve(import.meta.dirname, '../../../..')
    const runner = pathToFileURL(resolve(root, 'test/support/run-typescript.mjs')).href
    const entry = resolve(root, 'test/base/env/real/lock-holder.ts')
    script = join(scripts, 'holder.mjs')
    await writeFile(
      script,
      `${preparation}import { runTypeScript } from ${JSON.stringify(runner)}\nawait runTypeScript(${JSON.stringify(entry)}, [])\n`,
    )
  })
  afterAll(() => rm(scripts, { recursive: true, force: true }))
  beforeEach(async () => {
    directory = (await mkdtemp(join(tmpdir(), 'locked-'))).replaceAll('\\', '/')
  })
  afterEach(async () => {
    await Promise.all(holders.splice(0).map((holder) => holder.kill()))
    await rm(directory, { recursive: true, force: true })
  })

  const startHolder = async (): Promise<Holder> => {
    const holder = new Holder(script)
    holders.push(holder)
    expect(await holder.says()).toBe('ready')
    return holder
  }

  it('refuses a lock that another process holds, names the holder, and gives the lock after its release', async () => {
    const holder = await startHolder()
    expect(await holder.asked(`take ${directory}`)).toBe('held')
    await expect(disk.lock(directory)).rejects.toMatchObject({
      code: 'DISK_LOCKED',
      message: expect.stringContaining(`process ${holder.child.pid}`) as string,
    })
    expect(await holder.asked('release')).toBe('released')
    const lock = await disk.lock(directory)
    expect(await holder.asked(`take ${directory}`)).toContain('DISK_LOCKED')
    await lock.release()
    expect(await readdir(directory)).toEqual([])
  })

  it('gives the lock after its holder was killed', async () => {
    const holder = await startHolder()
    expect(await holder.asked(`take ${directory}`)).toBe('held')
    await holder.kill()
    const lock = await disk.lock(directory)
    expect(await readdir(directory)).toEqual([LOCK_FILE_NAME])
    await lock.release()
  })

  it('grants the lock if another process has reused the id of its killed holder', async () => {
    const holder = await startHolder()
    expect(await holder.asked(`take ${directory}`)).toBe('held')
    await holder.kill()
    const file = holderFile(directory)
    await writeFile(file, (await readFile(file, 'utf8')).replace(/"pid":\d+/, `"pid":${process.ppid}`))
    expect(await lockHolder(directory)).toBeUndefined()
    await (await disk.lock(directory)).release()
  })

  it('keeps the lock for a holder that does not respond', async () => {
    const holder = await startHolder()
    expect(await holder.asked(`take ${directory}`)).toBe('held')
    expect(await holder.asked('block')).toBe('blocked')
    for (let attempt = 0; attempt < 20; attempt++)
      await expect(disk.lock(directory)).rejects.toMatchObject({ code: 'DISK_LOCKED' })
  })

  it('gives a free lock to exactly one of several processes, and names its owner to the others', async () => {
    const contenders = await Promise.all(Array.from({ length: 4 }, startHolder))
    for (let round = 0; round < 25; round++) {
      const answers = await Promise.all(contenders.map((contender) => contender.asked(`take ${directory}`)))
      const winner = contenders[answers.indexOf('held')]
      const refusal: unknown = expect.stringContaining(`in use by process ${winner?.child.pid}`)
      expect(answers.toSorted()).toEqual([refusal, refusal, refusal, 'held'])
      expect(await winner?.asked('release')).toBe('released')
    }
  })

  it('gives the lock of a dead holder to exactly one of several processes', async () => {
    const contenders = await Promise.all(Array.from({ length: 4 }, startHolder))
    const victim = await startHolder()
    await victim.asked(`take ${directory}`)
    await victim.kill()
    const stale = join(directory, 'stale')
    await cp(join(directory, LOCK_FILE_NAME), stale, { recursive: true })
    for (let round = 0; round < 25; round++) {
      const answers = await Promise.all(contenders.map((contender) => contender.asked(`take ${directory}`)))
      const winners = contenders.filter((_, index) => answers[index] === 'held')
      expect(winners).toHaveLength(1)
      expect(await winners[0]?.asked('release')).toBe('released')
      await cp(stale, join(directory, LOCK_FILE_NAME), { recursive: true })
    }
  })

  it.each([[[]], [['holder-1']]])('gives the lock if a crash has left it with the empty files %j', async (names) => {
    await mkdir(join(directory, LOCK_FILE_NAME))
    for (const name of names) await writeFile(join(directory, LOCK_FILE_NAME, name), '')
    const holder = await startHolder()
    expect(await holder.asked(`take ${directory}`)).toBe('held')
  })

  it('leaves a foreign file in the lock as it is, and advises to delete the lock', async () => {
    await mkdir(join(directory, LOCK_FILE_NAME))
    await writeFile(join(directory, LOCK_FILE_NAME, 'notes'), '')
    await expect(disk.lock(directory)).rejects.toThrow(/delete .*\.sandbox-lock/)
    expect(await readdir(join(directory, LOCK_FILE_NAME))).toEqual(['notes'])
  })

  it('keeps the lock even if its file is deleted', async () => {
    const lock = await disk.lock(directory)
    await rm(join(directory, LOCK_FILE_NAME), { recursive: true })
    await expect(new RealDisk().lock(directory)).rejects.toMatchObject({ code: 'DISK_LOCKED' })
    await lock.release()
    await (await disk.lock(directory)).release()
  })
})

describe('mayBeAlive', () => {
  let own: ProcessIdentity
  beforeAll(async () => {
    own = await ownIdentity()
  })

  it('knows that this process and its parent are alive', async () => {
    expect(await mayBeAlive(own, own)).toBe(true)
    expect(await mayBeAlive({ ...own, pid: process.ppid, startTicks: '' }, own)).toBe(true)
  })

  it('assumes that a process on another machine or in another container is alive', async () => {
    const gone = { ...own, pid: 2 ** 22 + 1, startTicks: '1' }
    expect(await mayBeAlive(gone, own)).toBe(false)
    // Only the boot id shows that a machine with another name is the same.
    expect(await mayBeAlive({ ...gone, host: 'renamed' }, own)).toBe(process.platform === 'win32')
    expect(await mayBeAlive({ ...gone, host: 'elsewhere', bootId: 'other' }, own)).toBe(true)
    expect(await mayBeAlive({ ...gone, machineId: 'other', bootId: 'other' }, own)).toBe(true)
    expect(await mayBeAlive({ ...gone, pidNamespace: 'pid:[1]' }, own)).toBe(true)
  })

  it('recognizes a reused process id with ps, as on macOS', needsUnix('ps'), async () => {
    pretendPlatform('darwin')
    const onMac = await ownIdentity()
    expect(onMac.startTicks).toMatch(/^\w{3} \w{3} +\d+ [\d:]+ \d{4}$/)
    expect(await mayBeAlive(onMac, onMac)).toBe(true)
    expect(await mayBeAlive({ ...onMac, startTicks: 'Mon Jan  1 00:00:00 2024' }, onMac)).toBe(false)
  })

  it('recognizes a reused process id', needsLinux('/proc'), async () => {
    expect(await mayBeAlive({ ...own, startTicks: '1' }, own)).toBe(false)
    expect(await mayBeAlive({ ...own, bootId: 'an earlier start of the machine' }, own)).toBe(false)
  })
})
