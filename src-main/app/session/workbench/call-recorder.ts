import { noBytes } from '#base/bytes/bytes'
import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from '#database/rpc/byte-stream'
import { text } from '#locales/app/text'
import { decodeEngineCalls } from '#tools/inspection/engines/engine-call'
import { NodeWatch } from '../node-watch'
import type { Session } from '../session'
import type { EngineReplay } from './operations-file'
import type { Workbench } from './workbench'

/** The size at which a recording stops, because `engine replay` refuses much longer files. */
const MAX_RECORDING_CHARACTERS = 60 * 1024 * 1024

/** The state of a recording of a node's raw engine calls. */
export interface RecordingView {
  readonly nodeId: number
  readonly isRunning: boolean
  readonly calls: number
  readonly characters: number
  /** The replay of the recording on the Workbench's engine, or undefined if none was requested. */
  readonly replay: EngineReplay | undefined
}

export interface CallRecorderOptions {
  readonly session: Pick<Session, 'view'>
  /** Opens a stream to InspectionService.WatchEngineCalls of the node with this address. */
  readonly openStream: (address: string) => Promise<ByteStream>
  readonly workbench: Pick<Workbench, 'view' | 'replayFile'>
}

/** Records the calls of one node's raw engine, and keeps them until the next recording. */
export class CallRecorder {
  readonly #options: CallRecorderOptions
  readonly #changes = new Emitter<RecordingView>()
  readonly onChange = this.#changes.event
  #view: RecordingView | undefined
  #watch: NodeWatch | undefined
  #fileName = ''
  #textChunks: string[] = []

  constructor(options: CallRecorderOptions) {
    this.#options = options
  }

  get view(): RecordingView | undefined {
    return this.#view
  }

  /**
   * Starts recording a node's engine calls, replacing the last recording.
   * @throws SandboxError INVALID_ARGUMENT if there is no such node.
   */
  start(nodeId: number): void {
    const node = this.#options.session.view.nodes.find((each) => each.nodeId === nodeId)
    if (node === undefined) {
      throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.noNode', { node: text.node(nodeId) }))
    }
    this.stop()
    this.#fileName = `${node.name}.ops`
    this.#textChunks = []
    this.#view = { nodeId, isRunning: true, calls: 0, characters: 0, replay: undefined }
    const watch: NodeWatch = new NodeWatch(this.#options.openStream(node.serverAddress), noBytes, {
      frame: (bytes) => {
        this.#appendFrame(bytes)
      },
      ended: () => {
        if (this.#watch === watch) this.stop()
      },
    })
    this.#watch = watch
    this.#updateView({})
  }

  stop(): void {
    if (this.#watch === undefined) return
    this.#watch.close()
    this.#watch = undefined
    this.#updateView({ isRunning: false })
  }

  /** Returns the last recording as a file for `engine replay`. */
  file(): { readonly fileName: string; readonly text: string } {
    return { fileName: this.#fileName, text: this.#textChunks.join('') }
  }

  /** Runs the recorded calls on the engine of the workbench. {@link RecordingView.replay} has the result. */
  replay(): void {
    const { workbench } = this.#options
    const title = workbench.view.engine?.title
    if (title === undefined) return
    const pendingReplay: EngineReplay = { title, result: undefined, error: undefined }
    const finishReplay = (replay: Partial<EngineReplay>) => {
      // Another replay or recording may have started meanwhile.
      if (this.#view?.replay === pendingReplay) this.#updateView({ replay: { ...pendingReplay, ...replay } })
    }
    this.#updateView({ replay: pendingReplay })
    workbench.replayFile(this.file().text).then(
      (result) => {
        finishReplay({ result })
      },
      (thrown: unknown) => {
        finishReplay({ error: SandboxError.from(thrown).serialize() })
      },
    )
  }

  #appendFrame(bytes: Uint8Array): void {
    const { head, calls, missed } = decodeEngineCalls(bytes)
    const lines = calls.map(({ line }) => `${line}\n`)
    const text = [head, ...lines, missed === 0 ? '' : `# ${missed} calls are missing here\n`].join('')
    this.#textChunks.push(text)
    const { calls: previousCalls = 0, characters = 0 } = this.#view ?? {}
    this.#updateView({ calls: previousCalls + calls.length, characters: characters + text.length })
    if (characters + text.length > MAX_RECORDING_CHARACTERS) this.stop()
  }

  #updateView(changes: Partial<RecordingView>): void {
    if (this.#view === undefined) return
    this.#view = { ...this.#view, ...changes }
    this.#changes.fire(this.#view)
  }
}
