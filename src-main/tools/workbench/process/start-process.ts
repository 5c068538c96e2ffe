import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { childEnvironment, closeSoonAfterExit, createProcessorWaitMeter } from '#base/env/real'
import { describeExit, hasProcessGroups, killChildGroup } from '#base/env/real/processes/process-group'
import type { ProcessEvent } from '../run-events'
import { EVENT_FD, type HostRequest } from './serve-host'
import type { UserCodeProcess } from './supervise'

/**
 * Starts Node in a process group of its own, and sends it the request.
 * @param nodeArguments must end with the path of a script that calls `serveHost`
 * @param onOutput receives what the process prints to stdout and stderr
 * @throws the system's error if the process cannot start
 */
export async function startUserCodeProcess(
  nodeArguments: readonly string[],
  request: object,
  onOutput: (output: string) => void,
): Promise<UserCodeProcess> {
  const child = spawn(process.execPath, nodeArguments, {
    env: childEnvironment(),
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    detached: hasProcessGroups,
    windowsHide: true,
  })
  closeSoonAfterExit(child)
  await once(child, 'spawn')
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', onOutput)
  // The pipe breaks if the process ends before it reads its input.
  child.stdin.on('error', () => undefined)
  const send = (line: HostRequest | null) => child.stdin.write(`${JSON.stringify(line)}\n`)
  send({ ...request, hostProcessId: process.pid })
  return {
    events: readEvents(child.stdio[EVENT_FD] as Readable),
    ended: new Promise((resolve) => child.once('close', () => resolve(describeExit(child)))),
    proceed: () => send(null),
    kill: () => killChildGroup(child),
    waitedMs: createProcessorWaitMeter(child.pid ?? 0),
  }
}

async function* readEvents(pipe: Readable): AsyncGenerator<ProcessEvent> {
  try {
    for await (const line of createInterface({ input: pipe })) yield JSON.parse(line) as ProcessEvent
  } catch (thrown) {
    // The process was killed in the middle of a line.
    if (!(thrown instanceof SyntaxError)) throw thrown
  } finally {
    // The child closes only when all its pipes are read.
    pipe.resume()
  }
}
