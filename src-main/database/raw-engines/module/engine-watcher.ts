import type { SandboxError } from '#base/errors/sandbox-error'

/** Observes a user's engine during a test. */
export interface EngineWatcher {
  /** Receives what an executable prints to standard error. */
  readonly onOutput: (output: string) => void
  /** Called if an executable prints anything but answers to standard output. Its answers can then no longer be trusted. */
  onBrokenProtocol(error: SandboxError): void
  /** Receives the process of an executable, at each start. */
  readonly onProcess?: ((process: WatchedProcess) => void) | undefined
  /** The hooks that pause the engine for a debugger, or undefined unless the user debugs it. */
  readonly debuggerHooks: DebuggerHooks | undefined
}

/** The process of an executable, as a benchmark sees it. */
export interface WatchedProcess {
  readonly pid: number | undefined
  /** The requests so far, and the bytes in its pipes. The received bytes include its standard error. */
  readonly traffic: { readonly requests: number; readonly sentBytes: number; readonly receivedBytes: number }
  /** Sends a get without keys, for which the engine has nothing to do, and waits for the answer. */
  ping(): Promise<void>
}

/** Pauses the calls of an engine, so that the user can attach a debugger. */
export interface DebuggerHooks {
  /** Whether the engine may take any time, because it can be at a breakpoint. */
  readonly isUnlimited: boolean
  /** Resolves when the engine may be opened. `pid` is the process of an executable, which has just started. */
  beforeOpen(pid?: number): Promise<void>
  /** Reports that an executable has answered `open`. */
  afterOpen(): Promise<void>
  /** Resolves when the engine may get its next call. */
  beforeCall(): Promise<void>
}
