import { deflateSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { addressOfRun, isLink, parseLinkAddress, parseLabLink } from '#tools/lab/common/links'
import { MAX_RUN_CHARACTERS } from '#tools/simulation/common/statements'

const run = 'dingo-lab 1\nseed 7\nnote zh: 断电\n@0/3000ms put people/ada "🚀 ~?>"\n'
const linkTo = (text: string) => `#/lab?run=${deflateSync(text).toString('base64url')}`
const refused = (reason: string) =>
  expect.objectContaining({ code: 'LINK_INVALID', message: expect.stringContaining(reason) as string })

describe('a link to a run', () => {
  it('contains the run and the position', async () => {
    const position = { branch: 'put people/ada a+b & c', event: 830 }
    const address = await addressOfRun({ text: run, position })
    expect(address).toMatch(/^\/lab\?run=[\w-]+&branch=[^&]+&event=830$/)
    expect(await parseLabLink(`Look: https://example.com/sandbox/#${address}, is it a bug?`)).toEqual({
      text: run,
      position,
    })
  })

  it('does not name the first branch', async () => {
    const address = await addressOfRun({ text: run, position: { branch: 'main', event: 8 } })
    expect(address).not.toContain('branch')
    expect((await parseLabLink(`#${address}`))?.position).toEqual({ branch: 'main', event: 8 })
  })

  it('is refused if a part of it is missing', async () => {
    const address = await addressOfRun({ text: run, position: undefined })
    for (const damaged of [address.slice(0, -9), address.slice(0, -40), '/lab?run=', '/lab?run=A', '/lab?run=%00']) {
      await expect(parseLabLink(`#${damaged}`)).rejects.toEqual(refused('incomplete or damaged'))
    }
  })

  it('is not inflated further than a run can be long', async () => {
    await expect(parseLabLink(linkTo('#'.repeat(MAX_RUN_CHARACTERS + 1)))).rejects.toEqual(refused('damaged'))
    await expect(parseLabLink(linkTo('#'.repeat(40 * MAX_RUN_CHARACTERS)))).rejects.toEqual(refused('damaged'))
  })

  it('is not made for a run that no link could open', async () => {
    const text = Array.from({ length: 30_000 }, (_, at) => Math.sin(at)).join('\n')
    await expect(addressOfRun({ text, position: undefined })).rejects.toEqual(refused('too long for a link'))
  })
})

describe('a link', () => {
  it('never leads out of the page', () => {
    const hostile = {
      'https://evil.example/x?y#/lab?event=3': '/lab?event=3',
      '//evil.example/#/live': '/live',
      'javascript:alert(1)//#/live': '/live',
      'data:text/html,<script>#/learn?lesson=one-write</script>': '/learn?lesson=one-write',
      '#/data/../../evil?view=//evil.example': '/data',
    }
    for (const [link, address] of Object.entries(hostile)) expect(parseLinkAddress(link), link).toBe(address)
  })

  it('is refused if this version does not know its screen', () => {
    for (const link of [
      '#//evil.example',
      '#/javascript:alert(1)',
      '#/constructor',
      '#/',
      'https://x/#/Lab',
      '#/api/lab.open',
    ]) {
      expect(() => parseLinkAddress(link), link).toThrow('has no screen')
    }
  })

  it('keeps the id of a region, and nothing else in its place', () => {
    expect(parseLinkAddress('dingodb-sandbox://regions/1055')).toBe('/regions/1055')
    expect(parseLinkAddress('#/regions/1055/../../evil')).toBe('/regions')
  })

  it('loses parameters that its screen does not have', () => {
    expect(parseLinkAddress('#/live?run=abc&inspect=store-1&__proto__=1')).toBe('/live')
    expect(parseLinkAddress('#/lab?utm_source=chat&event=3&code=1#x')).toBe('/lab?event=3')
  })

  it('is refused if a parameter has another form', () => {
    for (const link of [
      '#/lab?event=1e9',
      '#/lab?event=-1',
      '#/learn?lesson=../../x',
      '#/lab?run=a/b',
      `#/lab?run=${'A'.repeat(70_000)}`,
    ]) {
      expect(() => parseLinkAddress(link), link.slice(0, 30)).toThrow('incomplete or damaged')
    }
  })

  it('is not found in other texts', () => {
    for (const text of ['', 'people/ada', 'https://example.com/lab', '#lab', 'dingo-lab 1'])
      expect(parseLinkAddress(text)).toBeUndefined()
  })
})

it('takes the whole address of a page for a link, but not the name of a file', () => {
  expect(['http://127.0.0.1:4000/#/lab?run=abc', '#/regions', 'notes/#/lab'].map(isLink)).toEqual([true, true, false])
})
