#!/usr/bin/env node
// Takes the place of `ssh -D` in tests: a SOCKS5 proxy that knows the name `db.internal`.
import { appendFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'

const args = process.argv.slice(2)
appendFileSync(process.env.SSH_STAND_IN_LOG, `${JSON.stringify({ pid: process.pid, args })}\n`)
const host = args.at(-1)
if (host === 'locked') {
  process.stderr.write('me@locked: Permission denied (publickey).\r\n')
  process.exit(255)
}
if (host === 'busy-forward' && args.includes('ExitOnForwardFailure=yes')) {
  process.stderr.write('bind [127.0.0.1]:5432: Address already in use\r\n')
  process.exit(255)
}

if (args.includes('-O')) process.exit(0)

createServer((socket) => {
  socket.on('error', () => undefined)
  socket.once('data', () => {
    socket.write(Buffer.from([5, 0]))
    socket.once('data', (request) => {
      const name = request.subarray(5, 5 + request[4]).toString()
      const port = request.readUInt16BE(5 + request[4])
      // As ssh does, before it has connected.
      socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]))
      const target = connect({ port, host: name === 'db.internal' ? '127.0.0.1' : name })
      target.on('error', () => socket.destroy())
      socket.pipe(target).pipe(socket)
    })
  })
}).listen(args[args.indexOf('-D') + 1])
createServer().listen(args.find((arg) => arg.startsWith('ControlPath=')).slice('ControlPath='.length))
