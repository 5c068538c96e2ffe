import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, existsSync, symlinkSync } from 'node:fs'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { downloadElectron } from '#app/launcher/download-electron.mjs'
import { projectDirectory } from '#test/support/capabilities'
import { createFakeProject } from './support/fake-project'

/** An archive with an empty file for the executable of each system. */
const ARCHIVE = Buffer.from(
  'UEsDBBQAAAAAAAAAIQAAAAAAAAAAAAAAAAAIAAAAZWxlY3Ryb25QSwMEFAAAAAAAAAAhAAAAAAAAAAAAAAAAAAwAAABlbGVjdHJvbi5leGVQSw' +
    'MEFAAAAAAAAAAhAAAAAAAAAAAAAAAAACQAAABFbGVjdHJvbi5hcHAvQ29udGVudHMvTWFjT1MvRWxlY3Ryb25QSwECFAMUAAAAAAAAACEAAAAA' +
    'AAAAAAAAAAAACAAAAAAAAAAAAAAAgAEAAAAAZWxlY3Ryb25QSwECFAMUAAAAAAAAACEAAAAAAAAAAAAAAAAADAAAAAAAAAAAAAAAgAEmAAAAZW' +
    'xlY3Ryb24uZXhlUEsBAhQDFAAAAAAAAAAhAAAAAAAAAAAAAAAAACQAAAAAAAAAAAAAAIABUAAAAEVsZWN0cm9uLmFwcC9Db250ZW50cy9NYWNP' +
    'Uy9FbGVjdHJvblBLBQYAAAAAAwADAMIAAACSAAAAAAA=',
  'base64',
)

async function listen(answer?: RequestListener) {
  const server = createServer(answer)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  return { server, port, host: `127.0.0.1:${port}` }
}

/** Creates a project with the real installer of the package `electron`, and a mirror for it. */
async function setUp(answer: RequestListener = (_request, response) => response.end(ARCHIVE)) {
  const project = createFakeProject()
  const packageDir = join(project.directory, 'node_modules/electron')
  const checksum = createHash('sha256').update(ARCHIVE).digest('hex')
  project.write(join(packageDir, 'package.json'), '{"version": "45.0.0"}')
  project.write(
    join(packageDir, 'checksums.json'),
    JSON.stringify({ [`electron-v45.0.0-${process.platform}-${process.arch}.zip`]: checksum }),
  )
  cpSync(join(projectDirectory, 'node_modules/electron/install.js'), join(packageDir, 'install.js'))
  symlinkSync(join(projectDirectory, 'node_modules'), join(packageDir, 'node_modules'), 'junction')
  const mirror = await listen(answer)
  const env = { ELECTRON_MIRROR: `http://${mirror.host}/`, electron_config_cache: join(project.directory, 'cache') }
  const start = (more: NodeJS.ProcessEnv = {}) => project.start(['--print-runtime'], { ...env, ...more })
  return { project, packageDir, mirror, env, start }
}

/** Starts a proxy that connects the user `ada` with the password `secret` to a port. It ignores the requested host. */
async function proxyTo(port: number): Promise<string> {
  const { server, host } = await listen()
  server.on('connect', ({ headers }, client) => {
    client.on('error', () => client.destroy())
    if (headers['proxy-authorization'] !== `Basic ${btoa('ada:secret')}`)
      return void client.end('HTTP/1.1 407 \r\n\r\n')
    client.write('HTTP/1.1 200 \r\n\r\n')
    client.pipe(connect(port, '127.0.0.1').on('error', () => client.destroy())).pipe(client)
  })
  return host
}

const sendPart: RequestListener = (_request, response) =>
  response.writeHead(200, { 'content-length': 5e6 }).write(Buffer.alloc(2e6))

describe('the download of Electron', () => {
  it('uses a proxy, and tries again as soon as its password is corrected', async () => {
    const { mirror, start } = await setUp()
    const proxy = await proxyTo(mirror.port)
    const startWith = (password: string) =>
      start({ ELECTRON_MIRROR: 'http://mirror.invalid/', HTTP_PROXY: `http://ada:${password}@${proxy}` })
    expect((await startWith('wrong')).stdout).toContain('(407)')
    expect(await startWith('secret')).toMatchObject({ status: 0 })
  })

  it.each([
    ['HTTPS_PROXY', 'http://ada:hunter2@HOST', '(407)'],
    ['HTTPS_PROXY', 'http://ada:hunter2#@HOST', 'HTTPS_PROXY is not an address'],
    ['ELECTRON_MIRROR', 'http://ada:hunter2@HOST/', 'includes credentials'],
    ['ELECTRON_MIRROR', 'http://ada:hunter2 /@HOST/', 'Invalid URL'],
  ])('neither prints nor stores the password in %s=%s', async (name, address, reason) => {
    const { project, mirror, start } = await setUp()
    const { stdout, stderr } = await start({
      ELECTRON_MIRROR: `https://${mirror.host}/`,
      [name]: address.replace('HOST', await proxyTo(mirror.port)),
    })
    expect(stdout + stderr + project.read('node_modules/electron/.download-failed')).not.toContain('hunter2')
    expect(stdout + stderr).toContain(reason)
  })

  it.each<[string, RequestListener]>([
    ['404 (Not Found)', (_request, response) => response.writeHead(404).end()],
    ['did not match expected checksum', (_request, response) => response.end('Please sign in.')],
    ['other side closed', (request) => request.socket.end()],
  ])('gives the reason "%s", also at the next start', async (reason, answer) => {
    const { start } = await setUp(answer)
    expect((await start()).stdout).toContain(reason)
    const next = await start()
    expect(next.stdout).toContain(reason)
    expect(next.stderr).not.toContain('Downloading')
  })

  it('ends with the launcher, which does not count as a failure', async () => {
    const { project, mirror, env } = await setUp(sendPart)
    const launcher = project.startProcess(['--print-runtime'], env)
    const [, response] = (await once(mirror.server, 'request')) as [unknown, ServerResponse]
    launcher.kill('SIGINT')
    await once(response, 'close')
    expect(project.read('node_modules/electron/.download-failed')).toBe('')
  })

  it('shows its progress, offers the browser when it stalls, and eventually gives up', async () => {
    const { packageDir, env, mirror } = await setUp(sendPart)
    let printed = ''
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    const failure = downloadElectron(packageDir, env, { isTTY: true, write: (text) => (printed += text) })
    await once(mirror.server, 'request')
    // `vi.waitFor` advances the fake timers while it waits.
    await vi.waitFor(() => expect(printed).toContain('2.0 of 5.0 MB'), 30_000)
    printed = ''
    vi.advanceTimersByTime(20_000)
    expect(printed).toMatch(/stalled.*browser/)
    vi.advanceTimersByTime(60_000)
    expect(await failure).toBe('No data arrived for 60 seconds')
    expect(existsSync(join(packageDir, '.download'))).toBe(false)
  })
})
