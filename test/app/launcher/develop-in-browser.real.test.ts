import { describe, expect, it, vi } from 'vitest'
import { createFakeProject, untilEnd } from './support/fake-project'

/** Builds a server that logs its start and end. The build fails while the source contains "error". */
const builder = `
  const { readFileSync, existsSync } = require('node:fs')
  const source = existsSync('src-main/main.ts') ? readFileSync('src-main/main.ts', 'utf8') : ''
  if (source.includes('error')) process.exit(1)
  server = \`
    const { appendFileSync } = require('node:fs')
    appendFileSync('log', 'start ')
    if (\${JSON.stringify(source)} === 'crash') process.exit(5)
    process.on('SIGTERM', () => { appendFileSync('log', 'end '); process.exit(0) })
    setInterval(() => undefined, 1000)\``

const setUp = async () => {
  const project = createFakeProject(builder)
  const child = project.startProcess(['--dev', '--headless'])
  const ended = untilEnd(child)
  const logged = (log: string) =>
    vi.waitFor(() => expect(project.read('log')).toBe(log), { timeout: 30_000, interval: 50 })
  const builds = (count: number) =>
    vi.waitFor(() => expect(project.builds()).toBe(count), { timeout: 30_000, interval: 50 })
  await logged('start ')
  return { project, logged, builds, end: () => (child.kill('SIGTERM'), ended) }
}

describe('npm run dev in a browser', () => {
  it('restarts the program after a change, also if it has crashed', async () => {
    const { project, logged, end } = await setUp()
    project.write('src-main/main.ts', 'crash')
    await logged('start end start ')
    project.write('src-main/main.ts', 'fixed')
    await logged('start end start start ')
    expect((await end()).status).toBe(0)
    await logged('start end start start end ')
  })

  it('does not restart the program after a change of the pages or a failed build', async () => {
    const { project, logged, builds, end } = await setUp()
    project.write('src-renderer/index.html', 'another page')
    await builds(2)
    project.write('src-main/main.ts', 'error')
    await builds(3)
    const { stderr } = await end()
    await logged('start end ')
    expect(stderr).toContain('Reload')
    expect(stderr).toContain('The build failed.')
  })
})
