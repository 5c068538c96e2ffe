import type { EngineJob } from '#tools/workbench/process/engine-job'
import type { ProcessEvent } from '#tools/workbench/run-events'

/** The name of the Lab's threads. */
export const LAB_THREAD_NAME = 'lab'

/** A request from the page, with a port for its response. */
export interface RequestMessage {
  readonly url: string
  readonly method: string
  readonly headers: Record<string, string>
  readonly body: string | undefined
  /**
   * The port that receives a {@link ResponseHead}, the chunks of the body, and then null. Any message from the page
   * cancels the request.
   */
  readonly port: MessagePort
}

export interface ResponseHead {
  readonly status: number
  readonly headers: Record<string, string>
}

/** A request to the code frame to start a worker. It goes through a port that the cluster's worker posts to the page. */
export interface StartWorkerMessage {
  /** The port of the new worker. It receives one {@link EngineWorkMessage}, and then null to end each pause. */
  readonly worker: MessagePort
  /** The port through which any message terminates the worker. */
  readonly end: MessagePort
}

/** The first message to an engine's worker, with the job to run. */
export interface EngineWorkMessage {
  readonly job: EngineJob
  /** The source code of the engine's module, if the user wrote it. */
  readonly code: string | undefined
}

export type MessageFromEngine =
  | { readonly kind: 'event'; readonly event: ProcessEvent }
  | { readonly kind: 'printed'; readonly text: string }
  /** The last message of a worker. */
  | { readonly kind: 'ended'; readonly status: string }
