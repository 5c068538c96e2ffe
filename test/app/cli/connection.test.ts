import { describe, expect, it } from 'vitest'
import { explainConnectionFailure } from '#app/cli/connection'
import { SandboxError } from '#base/errors/sandbox-error'
import { CommandLine } from './support'

describe('connection errors', () => {
  it('shows the coordinators while it waits for an answer, and not longer', async () => {
    const line = new CommandLine()
    line.clientOptions = { coordinators: ['nowhere:1'] }
    const { clock } = line
    const timerSet = new Promise<void>((resolve) => {
      line.clock = {
        ...line.clock,
        setTimer: (delayMs, callback) => {
          resolve()
          return clock.setTimer(delayMs, callback)
        },
      }
    })
    const waiting = line.run('status', '--coordinators', 'nowhere:1', '--timeout', '100')
    await timerSet
    line.passTime()
    expect(line.progress).toEqual(['Waiting for a cluster at nowhere:1'])
    expect((await waiting).stderr).toMatch(/^COORDINATOR_NOT_REACHED: No answer from nowhere:1 /)

    expect(line.progress).toEqual([])

    line.clientOptions = {}
    const shown: string[] = []
    line.onWrite = () => {
      line.passTime()
      shown.push(...line.progress)
      return Promise.resolve()
    }
    expect((await line.run('status')).status).toBe(0)
    expect(shown).toEqual([])
  })

  it.each([
    ['--address', 'fd00::1=10.0.0.5'],
    ['--address', 'inside=fd00::1'],
    ['--coordinators', 'fd00::1:22001'],
  ])('says that an IPv6 address needs brackets, for %s %s', async (option, value) => {
    expect((await new CommandLine().run('status', option, value)).stderr).toContain('IPv6 address in brackets')
  })

  it('explains that the given address belongs to a store', () => {
    const refused = new SandboxError('RPC_FAILED', 'Refused.', {
      details: { address: 'store:1', method: 'dingodb.pb.coordinator.CoordinatorService/X', grpcCode: 'UNIMPLEMENTED' },
    })
    expect(explainConnectionFailure(refused)).toMatchObject({
      code: 'RPC_FAILED',
      message: expect.stringMatching(/^store:1 is not a coordinator\. /) as string,
    })
  })

  it('explains that the leader cannot be reached from here', () => {
    const details = { leader: 'inside:1', method: 'dingodb.pb.coordinator.CoordinatorService/X', sent: false }
    const notReached = new SandboxError('RPC_UNAVAILABLE', 'Not reached.', { details })
    expect(explainConnectionFailure(notReached)).toMatchObject({
      message:
        'Not reached. If it is running, give the address at which it can be reached: --address inside:1=HOST:PORT',
    })
  })

  it('does not reword errors of other connections', () => {
    const error = new SandboxError('RPC_UNAVAILABLE', 'Gone.', {
      details: { method: 'dingodb.pb.store.StoreService/KvGet' },
    })
    expect(explainConnectionFailure(error)).toBe(error)
  })
})
