import { setMaxListeners } from 'node:events'
import type { z } from 'zod'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { CommandContext } from '../command'
import type { NamedEngine } from '../engine/engine-command'
import type { ReachOptions } from '../options'

/** The settings with which the user has started the MCP server. An assistant cannot change them. */
export interface McpSettings {
  /** The options that name the cluster. */
  readonly options: ReachOptions
  /** Whether answers may contain keys and values. */
  readonly showsRows: boolean
  readonly engine: NamedEngine | undefined
  readonly website: string | undefined
}

export interface ToolResult {
  /**
   * The content of the result. It may be untrusted, so it is marked as data, cleaned and truncated. An item can have
   * several lines.
   */
  readonly lines: readonly string[]
  /** Links and next steps. They must contain only text from this program and its user. */
  readonly next: readonly string[]
}

/** A tool that an assistant can call through MCP. */
export interface McpTool<Shape extends z.ZodRawShape = z.ZodRawShape> {
  readonly name: string
  readonly title: string
  readonly description: string
  readonly input: Shape
  /**
   * The origin of the tool's data. Errors of `cluster` tools are filtered, because they can quote keys. The other tools
   * are CPU-bound, so they run one at a time.
   */
  readonly source: 'cluster' | 'simulation' | 'tested code'
  /** Runs the tool. The signal aborts when the call is cancelled or times out, and printed output is added to the result. */
  run(input: z.infer<z.ZodObject<Shape>>, context: CommandContext): Promise<ToolResult>
}

/** Defines a tool, and infers the type of its input from its schema. */
export const defineTool = <Shape extends z.ZodRawShape>(tool: McpTool<Shape>): McpTool => tool

/** Runs `work` with a signal that also aborts after `limitMs`. */
export async function withTimeLimit<Result>(
  { clock, signal }: Pick<CommandContext, 'clock' | 'signal'>,
  limitMs: number,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const abortController = new LinkedAbortController(signal)
  // One listener per call is not a leak.
  setMaxListeners(0, abortController.signal)
  const timer = clock.setTimer(limitMs, () => abortController.abort())
  try {
    return await work(abortController.signal)
  } finally {
    timer.cancel()
    abortController.unlink()
  }
}
