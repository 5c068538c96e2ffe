import { describe, expect, it } from 'vitest'
import { parseCommandLine } from '#app/server/command-line'
import { browserCommand } from '#app/server/open-browser'

describe('command line of the HTTP server', () => {
  it('accepts every option of the HTTP server', () => {
    const args =
      'serve --port 8080 --host 0.0.0.0 --workspace /w --user-data-dir /u --test-engine /a.mjs --test-engine /b.mjs --open --json'
    expect(parseCommandLine(args.split(' '))).toMatchObject({
      port: 8080,
      host: '0.0.0.0',
      workspace: '/w',
      'user-data-dir': '/u',
      'test-engine': ['/a.mjs', '/b.mjs'],
      open: true,
      json: true,
    })
  })

  it('prints its version and its options', () => {
    expect(parseCommandLine(['--help'])).toMatchObject({ help: true })
    expect(parseCommandLine(['serve', '--version'])).toMatchObject({ version: true })
  })

  it.each([
    [[], /No command/],
    [['dance'], /dance.*"serve"/],
    [['serve', 'a.lab', 'b.lab'], /b\.lab/],
    [['serve', '--port', '65536'], /0 to 65535.*65536/],
    [['serve', '--port', '80.5'], /80\.5/],
    [['serve', '--port', 'x'], /--port is a whole number.*"x"/],
    [['serve', '--port='], /--port needs a value/],
    [['serve', '--bort', '80'], /--bort.*--port/],
  ])('rejects the arguments %j with a message', (args, sentence) => {
    expect(() => parseCommandLine(args)).toThrow(sentence)
    expect(() => parseCommandLine(args)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })
})

describe('openBrowser', () => {
  it('passes the address to the browser as one argument, without a shell', () => {
    const address = 'http://127.0.0.1:1/?code=a&b=c'
    expect(browserCommand('linux', address)).toEqual({ command: 'xdg-open', args: [address] })
    expect(browserCommand('win32', address).args.at(-1)).toBe(address)
  })

  it('keeps the address out of the arguments on macOS, where other accounts could read and use it', () => {
    const address = 'http://127.0.0.1:1/?code=a'
    expect(browserCommand('darwin', address)).toEqual({
      command: 'osascript',
      args: ['-'],
      input: `open location "${address}"\n`,
    })
  })
})
