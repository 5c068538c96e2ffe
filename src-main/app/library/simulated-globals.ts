// Lets timers, the time and randomness follow a simulation. The replacements are global, but each one asks in which
// asynchronous context it is called, so code outside the simulated function gets the original.

import { AsyncLocalStorage, AsyncResource, createHook } from 'node:async_hooks'
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import timerPromises from 'node:timers/promises'
import { runInThisContext } from 'node:vm'
import { bytesToHex } from '#base/bytes/hex'
import type { Random, Timer } from '#base/env'
import type { SimulatedClock } from '#base/env/simulated/simulated-clock'

/** The longest delay of a real timer, in ms. Node takes 1 ms for any other. */
const MAX_DELAY_MS = 2 ** 31 - 1

/** The world of a function that is being simulated. */
export interface SimulatedWorld {
  readonly clock: SimulatedClock
  readonly random: Random
  /** Called whenever the function reads the time. It may throw. */
  onRead(): void
  /** Called whenever the function sets a timer. */
  onTimer(): void
  /** Called with the error of a timer's callback, or of a promise without a handler. */
  onError(thrown: unknown): void
  /** Called when the function starts something real, such as `a real timer`. */
  onOutside(what: string): void
}

/** Has the world of the running function. Code that outlives its run has undefined there. */
export const worlds = new AsyncLocalStorage<{ world: SimulatedWorld | undefined }>()

// Replaced functions take and return anything.
type AnyFunction = (...args: never[]) => unknown
type Callback = (...args: unknown[]) => unknown

/** The timers whose number was taken, because `clearTimeout` accepts it, too. They count down, unlike real ones. */
const timeoutsById = new Map<unknown, SimulatedTimeout>()

/** Node's `Timeout` in simulated time. */
class SimulatedTimeout {
  readonly #start: () => Timer
  #timer: Timer
  #hasRef = true
  #id: number | undefined

  constructor(start: () => Timer) {
    this.#start = start
    this.#timer = start()
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  refresh(): this {
    this.#timer.cancel()
    this.#timer = this.#start()
    return this
  }

  close(): this {
    this.#timer.cancel()
    return this
  }

  [Symbol.toPrimitive](): number {
    this.#id ??= -timeoutsById.size - 1
    timeoutsById.set(this.#id, this)
    return this.#id
  }
}

function setTimer(world: SimulatedWorld, delayMs: number, isRepeating: boolean, callback: Callback, args: unknown[]) {
  const fire = AsyncResource.bind(() => {
    try {
      callback(...args)
    } catch (thrown) {
      world.onError(thrown)
    }
  })
  return new SimulatedTimeout(() => {
    world.onTimer()
    return isRepeating ? world.clock.setRepeatingTimer(delayMs, fire) : world.clock.setTimer(delayMs, fire)
  })
}

const delayOf = (given: unknown): number =>
  Number(given) >= 1 && Number(given) <= MAX_DELAY_MS ? Math.trunc(Number(given)) : 1

function sleep(world: SimulatedWorld, delayMs: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) {
  world.onTimer()
  return world.clock.sleep(delayMs, signal).then(
    () => value,
    () => {
      const error = new Error('The operation was aborted', { cause: signal?.reason })
      throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
    },
  )
}

async function* ticks(world: SimulatedWorld, delayMs: number, value: unknown, options?: { signal?: AbortSignal }) {
  for (;;) yield await sleep(world, delayMs, value, options)
}

function timeoutSignal(world: SimulatedWorld, delayMs: number): AbortSignal {
  const controller = new AbortController()
  const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'))
  setTimer(world, delayOf(delayMs), false, abort, [])
  return controller.signal
}

function randomUuid({ random }: SimulatedWorld): string {
  const digits = bytesToHex(random.bytes(15))
  return digits.replace(/(.{8})(.{4})(.{3})(.{3})(.{12})/, `$1-$2-4$3-${random.pick([...'89ab'])}$4-$5`)
}

/** Returns the wall time or the monotonic time, in ms. */
function now(world: SimulatedWorld, kind: 'wallTimeMs' | 'monotonicMs'): number {
  world.onRead()
  return world.clock[kind]()
}

/** Replaces all globals, and returns a function for each that puts it back. */
function replaceGlobals(): ReadonlyArray<() => void> {
  const restorers: Array<() => void> = []
  const replace = (owner: object | undefined, name: string, handler: ProxyHandler<AnyFunction>) => {
    const original = (owner as Record<string, unknown> | undefined)?.[name]
    // jsdom lacks some of them.
    if (owner === undefined || typeof original !== 'function') return
    // A proxy keeps the properties of the original, by which test runners recognize their fake timers.
    const replacement = new Proxy(original as AnyFunction, handler)
    Reflect.set(owner, name, replacement)
    // If a test has replaced it again meanwhile, its replacement stays.
    restorers.push(() => Reflect.get(owner, name) === replacement && Reflect.set(owner, name, original))
  }
  const simulate = <Args extends unknown[]>(
    owner: object | undefined,
    name: string,
    simulated: (world: SimulatedWorld, ...args: Args) => unknown,
  ) =>
    replace(owner, name, {
      apply(original, self, args: Args) {
        const world = worlds.getStore()?.world
        return world === undefined ? Reflect.apply(original, self, args) : simulated(world, ...args)
      },
    })

  for (const owner of [globalThis, timers]) {
    for (const name of ['setTimeout', 'setInterval'])
      simulate(owner, name, (world, callback: Callback, delayMs: unknown, ...args: unknown[]) =>
        setTimer(world, delayOf(delayMs), name === 'setInterval', callback, args),
      )
    simulate(owner, 'setImmediate', (world, callback: Callback, ...args: unknown[]) =>
      // A loop that waits for an answer with `setImmediate` must let the cluster's time pass.
      setTimer(world, 0.1, false, callback, args),
    )
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate'])
      replace(owner, name, {
        apply(original, self, [given]: unknown[]) {
          const timeout = given instanceof SimulatedTimeout ? given : timeoutsById.get(given)
          return timeout === undefined ? Reflect.apply(original, self, [given]) : void timeout.close()
        },
      })
  }
  type Rest = [value: unknown, options?: { signal?: AbortSignal }]
  simulate(timerPromises, 'setTimeout', (world, ms: unknown, ...rest: Rest) => sleep(world, delayOf(ms), ...rest))
  simulate(timerPromises, 'setInterval', (world, ms: unknown, ...rest: Rest) => ticks(world, delayOf(ms), ...rest))
  simulate(timerPromises, 'setImmediate', (world, ...rest: Rest) => sleep(world, 0.1, ...rest))
  simulate(AbortSignal, 'timeout', timeoutSignal)
  simulate(Math, 'random', (world) => world.random.fraction())
  simulate(crypto, 'randomUUID', randomUuid)
  simulate(globalThis.crypto, 'randomUUID', randomUuid)
  simulate(performance, 'now', (world) => now(world, 'monotonicMs'))
  simulate(process.hrtime, 'bigint', (world) => BigInt(Math.round(now(world, 'monotonicMs') * 1e6)))
  simulate(process, 'hrtime', (world, [seconds, nanoseconds]: readonly [number, number] = [0, 0]) => {
    const passed = Math.round(now(world, 'monotonicMs') * 1e6) - seconds * 1e9 - nanoseconds
    return [Math.floor(passed / 1e9), passed % 1e9]
  })
  simulate(process, 'uptime', (world) => now(world, 'monotonicMs') / 1000)
  simulate(Date, 'now', (world) => now(world, 'wallTimeMs'))
  replace(globalThis, 'Date', {
    construct(original, args: unknown[], newTarget) {
      const world = args.length === 0 ? worlds.getStore()?.world : undefined
      return Reflect.construct(original, world === undefined ? args : [now(world, 'wallTimeMs')], newTarget) as object
    },
  })
  const { prototype } = Date
  const realConstructor = prototype.constructor
  prototype.constructor = Date
  restorers.push(() => (prototype.constructor = realConstructor))
  return restorers
}

/** The kinds of Node's asynchronous resources for which a simulation does not wait. */
const REAL_WORK: ReadonlyArray<readonly [type: RegExp, what: string]> = [
  [/^(Timeout|Immediate)$/, 'a real timer'],
  [/^FSREQ/, 'a file operation'],
  [/^(TCP|GETADDRINFO|PIPECONNECT|UDP|HTTP)/, 'a connection'],
  [/REQUEST$|^(ZLIB|PROCESSWRAP|WORKER)$/, 'work in another thread or process'],
]

/** Reports the real work and the unhandled rejections of simulated functions, until the returned function is called. */
function watchFunctions(): () => void {
  // Jest gives a test a copy of `process`, which gets no events.
  const process = runInThisContext('process') as NodeJS.Process
  const hook = createHook({
    init(_id, type) {
      const [, what] = (type !== 'PROMISE' && REAL_WORK.find(([types]) => types.test(type))) || []
      if (what !== undefined) worlds.getStore()?.world?.onOutside(what)
    },
  }).enable()
  const onRejection = (reason: unknown) => {
    const world = worlds.getStore()?.world
    if (world !== undefined) world.onError(reason)
    // Without this listener, Node would do the same.
    else if (process.listenerCount('unhandledRejection') === 1) throw reason
  }
  process.on('unhandledRejection', onRejection)
  return () => {
    hook.disable()
    process.off('unhandledRejection', onRejection)
  }
}

let userCount = 0
let restorers: ReadonlyArray<() => void> = []

/** Runs `work` with the replacements in place. Several simulations share them. */
export async function withSimulatedGlobals<Result>(work: () => Promise<Result>): Promise<Result> {
  if (++userCount === 1) {
    restorers = [...replaceGlobals(), watchFunctions()]
    syncBuiltinESMExports()
  }
  try {
    return await work()
  } finally {
    if (--userCount === 0) {
      for (const restore of restorers) restore()
      syncBuiltinESMExports()
      timeoutsById.clear()
    }
  }
}
