import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { onTestFinished } from 'vitest'

const repository = resolve(import.meta.dirname, '../../../..')

export interface Ended {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

/** A project with the real launcher, and a builder that counts its runs and builds a server that prints its arguments. */
export interface FakeProject {
  readonly directory: string
  /** Writes a file. @returns its absolute path */
  write(path: string, content: string, mode?: number): string
  /** The content of a file, empty if it does not exist. */
  read(path: string): string
  /** The number of builds so far. */
  builds(): number
  /** Runs `npm start` with these arguments, with a display unless `env` says otherwise. */
  start(args?: readonly string[], env?: NodeJS.ProcessEnv): Promise<Ended>
  /** As `start`, but returns while it runs. It is killed at the end of the test. */
  startProcess(args?: readonly string[], env?: NodeJS.ProcessEnv, nodeOptions?: readonly string[]): ChildProcess
}

/** @param builder JavaScript that the builder runs first. It may assign another program to `server`. */
export function createFakeProject(builder = ''): FakeProject {
  const directory = temporaryDirectory()
  cpSync(join(repository, 'src-main/app/launcher'), join(directory, 'src-main/app/launcher'), { recursive: true })
  cpSync(join(repository, 'src-main/app/options'), join(directory, 'src-main/app/options'), { recursive: true })
  const write: FakeProject['write'] = (path, content, mode = 0o644) => {
    const absolute = resolve(directory, path)
    mkdirSync(dirname(absolute), { recursive: true })
    writeFileSync(absolute, content)
    chmodSync(absolute, mode)
    return absolute
  }
  const read = (path: string): string => {
    const absolute = join(directory, path)
    return existsSync(absolute) ? readFileSync(absolute, 'utf8') : ''
  }
  write('package-lock.json', '{"packages": {}}')
  write('node_modules/.package-lock.json', '{"packages": {}}')
  write('src-renderer/index.html', 'page')
  write(
    'node_modules/@bufbuild/buf/bin/buf',
    `const { appendFileSync, mkdirSync } = require('node:fs')
     mkdirSync('src-main/database/rpc/generated', { recursive: true })
     appendFileSync('generated', '.')`,
  )
  // As `npm ci` does.
  execFileSync(process.execPath, ['src-main/app/launcher/generate.mjs'], { cwd: directory, stdio: 'ignore' })
  write(
    'node_modules/electron-vite/bin/electron-vite.js',
    `const { appendFileSync, mkdirSync, writeFileSync } = require('node:fs')
     if (process.argv[2] === 'dev') {
       console.log(process.argv.slice(2).join(' '), process.env.ELECTRON_EXEC_PATH)
       process.exit(0)
     }
     appendFileSync('builds', '.')
     let server = 'console.log(process.argv.slice(2).join(" "))'
     ${builder}
     for (const file of ['main/electron', 'main/headless', 'main/dingo-sandbox', 'preload/preload', 'renderer/index']) {
       mkdirSync('out/' + file.split('/')[0], { recursive: true })
       const path = 'out/' + file + (file === 'renderer/index' ? '.html' : '.cjs')
       writeFileSync(path, server)
     }`,
  )
  const startProcess: FakeProject['startProcess'] = (args = [], env = {}, nodeOptions = []) => {
    const script = join(directory, 'src-main/app/launcher/start.mjs')
    const child = spawn(process.execPath, [...nodeOptions, script, ...args], {
      cwd: directory,
      env: { PATH: process.env['PATH'], DISPLAY: ':fake', ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    onTestFinished(() => {
      child.kill('SIGKILL')
    })
    return child
  }
  return {
    directory,
    write,
    read,
    builds: () => read('builds').length,
    startProcess,
    start: (args, env) => untilEnd(startProcess(args, env)),
  }
}

/** Waits until a process ends. */
export function untilEnd(child: ChildProcess): Promise<Ended> {
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      output[name] += text
    })
  }
  return new Promise((done) => {
    child.on('close', (status) => {
      done({ status, ...output })
    })
  })
}

/** A directory that is removed after the test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'launcher-'))
  onTestFinished(() => {
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  })
  return directory
}
