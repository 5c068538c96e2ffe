import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { rawEngineTitle, type RawEngineSpec } from '#database/cluster/engines/user-engine'
import { checkWordCount, replayFileTask, readFoundBy, type FoundBy } from '#tools/workbench/finding-file'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { reproduce } from '#tools/workbench/reproduce'
import type { RunResult } from '#tools/workbench/run-events'

/** The state of a replay of operations on an engine. */
export interface EngineReplay {
  readonly title: string
  /** The result, or undefined while the replay runs and after an error. */
  readonly result: RunResult | undefined
  /** Why the engine could not be tested. */
  readonly error: SerializedSandboxError | undefined
}

/** An opened file of engine operations, as pages show it. */
export interface OperationsFileView {
  readonly name: string
  /** The test that saved the file, or undefined if the operations do not come from a test. */
  readonly foundBy: FoundBy | undefined
  /** The answer of a correct engine, if the test has compared it with the tested engine's answer, `actual`. */
  readonly expected: string | undefined
  readonly actual: string | undefined
  readonly count: number
  /** The first operations of the file, as text. */
  readonly beginning: string
  /** The replay of the file, or undefined until the user has chosen an engine for it. */
  readonly replay: EngineReplay | undefined
}

const MAX_SHOWN_OPERATIONS = 200
const MAX_SHOWN_LENGTH = 1_000

/**
 * An opened, untrusted file of engine operations (docs/reference/file-formats.md). It runs only on an engine that
 * the user chooses for it.
 */
export class OperationsFile {
  readonly #text: string
  readonly #onChange: () => void
  #view: OperationsFileView
  #replayController: AbortController | undefined

  constructor(name: string, text: string, onChange: () => void) {
    checkWordCount(text)
    this.#text = text
    this.#onChange = onChange
    // The operations are only counted here. Parsing can need much memory, so it is left to the engine's process.
    const firstLines: string[] = []
    let count = 0
    for (const [line] of text.matchAll(/^(?!column-families\b)[a-z].*$/gm)) {
      count += 1
      if (count <= MAX_SHOWN_OPERATIONS) firstLines.push(line.slice(0, MAX_SHOWN_LENGTH))
    }
    const commentAfter = (name: string) =>
      new RegExp(`^# ${name} +(.*)$`, 'm').exec(text)?.[1]?.slice(0, MAX_SHOWN_LENGTH)
    this.#view = {
      name,
      foundBy: readFoundBy(text),
      expected: commentAfter('expected'),
      actual: commentAfter('got'),
      count,
      beginning: firstLines.join('\n'),
      replay: undefined,
    }
  }

  get view(): OperationsFileView {
    return this.#view
  }

  /** Replays the file on an engine, and cancels any earlier replay. {@link OperationsFileView.replay} gets the result. */
  async run(runner: EngineRunner, engine: RawEngineSpec): Promise<void> {
    this.#replayController?.abort()
    const { signal } = (this.#replayController = new AbortController())
    const pendingReplay: EngineReplay = { title: rawEngineTitle(engine), result: undefined, error: undefined }
    this.#setReplay(pendingReplay)
    let end: Partial<EngineReplay>
    try {
      const task = replayFileTask(this.#text)
      const onEvent = () => undefined
      // Repeating a test needs the engine's capabilities, which decide what it must survive.
      const observed = task.run.kind === 'repeat' ? await runner.observeEngine({ engine, onEvent, signal }) : undefined
      const onPause = () => Promise.resolve()
      const result = await reproduce({ ...task, measures: true }, (work) =>
        runner.runEngine({ engine, ...work, observed, onEvent, onPause, signal }),
      )
      // The page does not show the files after a power loss, which can have many megabytes.
      end = { result: { ...result, findings: result.findings.map((finding) => ({ ...finding, remains: undefined })) } }
    } catch (thrown) {
      end = { error: SandboxError.from(thrown).serialize() }
    }
    if (signal.aborted) return
    this.#replayController = undefined
    this.#setReplay({ ...pendingReplay, ...end })
  }

  /** Cancels the running replay, if there is one. */
  stop(): void {
    if (this.#replayController === undefined) return
    this.#replayController.abort()
    this.#replayController = undefined
    this.#setReplay(undefined)
  }

  #setReplay(replay: EngineReplay | undefined): void {
    this.#view = { ...this.#view, replay }
    this.#onChange()
  }
}
