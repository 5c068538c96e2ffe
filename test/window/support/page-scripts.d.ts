export interface PolicyProbe {
  readonly evaluated: boolean
  readonly ranInlineScript: boolean
  readonly ranInlineHandler: boolean
  readonly madeMarkup: boolean
  readonly appliedInlineStyle: boolean
  readonly reachedOthers: boolean
  readonly violations: readonly string[]
}
export function probePolicy(): Promise<PolicyProbe>
export function describeWorld(): {
  readonly origin: string
  readonly isSecureContext: boolean
  readonly nodeNames: readonly string[]
  readonly fromPreload: readonly string[]
  readonly cookie: string
}
export function storedNames(): string[]
export function tryToLeave(addresses: readonly string[]): boolean[]
export function askPermissions(): Promise<Record<'states' | 'notification' | 'position', unknown>>
export function statusesOf(paths: readonly string[]): Promise<number[]>
export function attackFromElsewhere(target: {
  readonly origin: string
  readonly body: string
}): Promise<Record<'read' | 'blindPost' | 'post' | 'framed', unknown>>
export function accessibilityViolations(tags: readonly string[]): Promise<string[]>
export function hasAxe(): boolean
export function horizontalOverflow(): number
export function screenOverflow(): number
export function verticalOverflow(): number
export function capitalisedTexts(): string[]
export function focusedText(): string
export function postFromPage(request: {
  readonly address: string
  readonly body: string | undefined
}): Promise<{ readonly status: number; readonly body: string }>
export function postToWorker(request: {
  readonly address: string
  readonly body: string | undefined
}): Promise<{ readonly status: number; readonly body: string }>
export function damageKeptData(): Promise<void>
export function dropFile(file: { readonly name: string; readonly base64: string }): void
export function goToAddress(address: string): void
export function focusOnBusyPage(element: unknown): void
export function pretendLanguage(language: string): void
export interface LiveFrame {
  /** The id of the shown moment. */
  readonly moment: string | undefined
  /** The position in the log up to which the shown moment has followed it. */
  readonly upTo: number
  readonly isNewest: boolean
  readonly about: string
  readonly headline: string
  readonly phase: string | undefined
  readonly stores: ReadonlyArray<Readonly<Record<'name' | 'role' | 'term', string>>>
  readonly messages: readonly string[]
  readonly why: string | undefined
}
export function followLive(): void
export function takeLiveFrames(): LiveFrame[]
export function hiddenFromPointer(selector?: string): string[]
