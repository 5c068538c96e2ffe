import { execFile } from 'node:child_process'
import { request, type IncomingHttpHeaders } from 'node:http'
import { promisify } from 'node:util'
import { createTRPCClient, httpBatchLink } from '@trpc/client'
import { afterEach, describe, expect, it } from 'vitest'
import { transformer } from '#app/api/common/transformer'
import type { ApiRouter } from '#app/api/router'
import { listenHttp, type HttpOptions, type HttpServer } from '#app/server/http-server'
import { skipIf, wineCannot } from '#test/support/skip'

const needsOtherAccount = skipIf(
  process.platform !== 'linux' || process.geteuid?.() !== 0,
  'only root on Linux can connect as another account',
)

/** Returns the status. The process changes its account itself, because Node may be in root's home folder. */
async function fetchAsNobody(url: string, request: RequestInit = {}): Promise<number> {
  const script = `process.setuid(65534); fetch('${url}', ${JSON.stringify(request)}).then(({ status }) => console.log(status))`
  return Number((await promisify(execFile)(process.execPath, ['-e', script])).stdout)
}

let host: HttpServer
let newAddresses: string[]
afterEach(() => host.close())

const open = async (handle: (request: Request) => Promise<Response>, options: Partial<HttpOptions> = {}) => {
  newAddresses = []
  const onNewAddress = (address: string) => newAddresses.push(address)
  host = await listenHttp({ handle }, { bindHost: '127.0.0.1', port: 0, onNewAddress, ...options })
}
const origin = () => `http://127.0.0.1:${host.port}`
const exchangeCode = () => {
  const authorization = `Code ${new URL(host.address).searchParams.get('code') ?? ''}`
  return send('/token', { method: 'POST', headers: { authorization, origin: origin() } })
}

interface Answer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

/** `fetch` does not allow these headers. */
function send(path: string, { method = 'GET', headers = {}, body = '' } = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const outgoing = request({ host: '127.0.0.1', port: host.port, path, method, headers }, (incoming) => {
      const chunks: Buffer[] = []
      incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
      incoming.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body: text })
      })
      incoming.on('error', reject)
    })
    outgoing.on('error', reject)
    outgoing.end(body)
  })
}

describe('listenHttp', () => {
  it(
    'rejects procedure calls without the token, with an error that the page can read',
    wineCannot('connect with fetch'),
    async () => {
      let calls = 0
      await open(() => {
        calls += 1
        return Promise.resolve(new Response('inside'))
      })
      const answer = await send('/api/system.info')
      expect(answer.status).toBe(401)
      expect(answer.headers['content-security-policy']).toContain("default-src 'none'")
      const client = createTRPCClient<ApiRouter>({
        links: [httpBatchLink({ url: `${origin()}/api`, transformer, headers: { origin: origin() } })],
      })
      await expect(client.system.info.query()).rejects.toMatchObject({
        data: { error: { code: 'API_ACCESS_DENIED' } },
      })
      expect(calls).toBe(0)

      const { body: token } = await exchangeCode()
      const headers = { authorization: `Bearer ${token}` }
      expect(await send('/api/system.info', { headers })).toMatchObject({ status: 200, body: 'inside' })
    },
  )

  it('exchanges the code in the address for the token, and announces the next address', async () => {
    await open(() => Promise.resolve(new Response()), { isAddressExposed: true })
    const { address } = host
    const answer = await exchangeCode()
    expect(answer).toMatchObject({ status: 200, body: expect.stringMatching(/^[\w-]{43}$/) as string })
    expect(answer.headers['cache-control']).toBe('no-store')
    expect(newAddresses).toEqual([host.address])
    expect(host.address).not.toBe(address)
  })

  it.each([
    [{}, 403],
    [{ allowOtherAccounts: true }, 200],
  ])('answers another account with the options %j with status %i', needsOtherAccount, async (options, status) => {
    await open(() => Promise.resolve(new Response()), options)
    expect(await fetchAsNobody(host.address)).toBe(status)
  })

  it(
    'refuses another account that has read the address in the arguments of the browser',
    needsOtherAccount,
    async () => {
      await open(() => Promise.resolve(new Response()), { allowOtherAccounts: true, isAddressExposed: true })
      const { address } = host
      const authorization = `Code ${new URL(address).searchParams.get('code') ?? ''}`
      const signIn = () =>
        fetchAsNobody(`${origin()}/token`, { method: 'POST', headers: { authorization, origin: origin() } })
      expect(await signIn()).toBe(401)
      // The try has neither used up the code nor opened it to all accounts.
      expect([host.address, newAddresses]).toEqual([address, []])
      expect(await signIn()).toBe(401)
      expect(await exchangeCode()).toMatchObject({ status: 200 })
    },
  )

  it('gives the token to only one of several tries that arrive together', async () => {
    await open(() => Promise.resolve(new Response()), { isAddressExposed: true })
    const answers = await Promise.all([exchangeCode(), exchangeCode(), exchangeCode()])
    expect(answers.map(({ status }) => status).sort()).toEqual([200, 401, 401])
    expect(newAddresses).toEqual([host.address])
  })

  it('survives malformed requests that any website can trigger', async () => {
    await open(() => Promise.resolve(new Response('inside')))
    const headers = { origin: origin() }
    expect((await send('/', { headers: { host: `evil.example:${host.port}` } })).status).toBe(403)
    expect((await send('//[', { headers })).status).toBe(200)
    expect((await send('http://elsewhere.example/', { headers })).status).toBe(403)
    expect((await send('/', { method: 'TRACE', headers })).status).toBe(400)
    expect(await send('/', { headers })).toMatchObject({ status: 200, body: 'inside' })
  })

  it('forwards method, headers and body of a request, and the whole response', async () => {
    await open(async (incoming) => {
      const text = `${incoming.method} ${new URL(incoming.url).pathname} ${incoming.headers.get('x-kind') ?? ''} ${await incoming.text()}`
      return new Response(text, { status: 201, headers: { 'x-answer': 'yes' } })
    })
    const headers = { origin: origin(), 'x-kind': 'test' }
    const answer = await send('/x', { method: 'POST', headers, body: 'größe' })
    expect(answer).toMatchObject({ status: 201, body: 'POST /x test größe' })
    expect(answer.headers['x-answer']).toBe('yes')
  })

  it('answers HEAD requests without a body', async () => {
    await open(() => Promise.resolve(new Response('inside', { headers: { 'content-length': '6' } })))
    const answer = await send('/', { method: 'HEAD' })
    expect(answer).toMatchObject({ status: 200, body: '' })
  })

  it('aborts the request when a page disconnects from a stream', async () => {
    const aborted = new Promise<void>((resolve) => {
      void open((incoming) => {
        incoming.signal.addEventListener('abort', () => resolve())
        const body = new ReadableStream({
          start: (controller) => controller.enqueue(new TextEncoder().encode('first')),
        })
        return Promise.resolve(new Response(body))
      }).then(() => {
        const outgoing = request({ host: '127.0.0.1', port: host.port }, (incoming) => {
          incoming.once('data', () => outgoing.destroy())
        })
        outgoing.on('error', () => undefined)
        outgoing.end()
      })
    })
    await aborted
  })

  it('names the port that is taken', async () => {
    await open(() => Promise.resolve(new Response()))
    await expect(
      listenHttp({ handle: () => Promise.resolve(new Response()) }, { bindHost: '127.0.0.1', port: host.port }),
    ).rejects.toMatchObject({
      code: 'NETWORK_ADDRESS_IN_USE',
      message: expect.stringContaining(`:${host.port} `) as string,
    })
  })
})
