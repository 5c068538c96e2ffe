import { compress, decompress } from '#base/bytes/compression'
import { SandboxError } from '#base/errors/sandbox-error'
import { visibleText } from '#base/strings/visible-text'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { MAX_RUN_CHARACTERS } from '#tools/simulation/common/statements'
import { toBase64 } from '#tools/stepping/common/composed-request'

/** The length limit for a run in a link. Few programs pass on longer links. */
const MAX_LINK_CHARACTERS = 65_536

const MAIN_BRANCH = 'main'

/** The scheme of links that open the desktop program: `dingodb-sandbox://lab?run=…` */
export const LINK_SCHEME = 'dingodb-sandbox'
const LINK_PREFIX_PATTERN = `(?:#/|${LINK_SCHEME}:/*)`
const linkPattern = new RegExp(`${LINK_PREFIX_PATTERN}([^\\s?]*)(?:\\?([^\\s<>"]*[\\w-]))?`, 'i')
const labLinkPattern = new RegExp(`${LINK_PREFIX_PATTERN}lab/?\\?`, 'i')

/**
 * `run` is the run file, deflated and in base64url. A run that is too long for that has its fingerprint in `long`, which
 * only a program that has the run can open. `see`, `ms` and `after` are a {@link LinkAnchor}. `example` is the example with
 * which the run began, for its challenge; without `run`, it opens that example.
 */
const labParameterPatterns = {
  run: new RegExp(`^[\\w-]{1,${MAX_LINK_CHARACTERS}}$`),
  long: /^[0-9a-f]{16}$/,
  branch: /^.{1,256}$/,
  event: /^\d{1,8}$/,
  region: /^[1-9]\d{0,11}$/,
  see: /^[\w.-]{1,128}$/,
  ms: /^\d{1,12}$/,
  after: /^-?\d{1,8}$/,
  example: /^[a-z0-9-]{1,64}$/,
}

/** Matches the path of the Regions screen with one region selected. */
const regionPathPattern = /^regions\/[1-9]\d{0,11}$/

/** Matches the path of a document, with an optional section. */
const documentPathPattern = /^docs\/[\w/-]{1,128}(?:\.zh-CN)?\.md(?:#[\p{L}\w%-]{1,512})?$/u

/** The beginning of a Workbench address with engine operations, which follow as {@link encodeLinkPayload} encodes them. */
export const OPERATIONS_ADDRESS = '/workbench?operations='

/** The query parameters of the Lab's address. */
export const labParameters = Object.keys(labParameterPatterns)

/** The screens that links can open, with their parameters. */
const parameterPatternsByScreen = new Map<string, Readonly<Record<string, RegExp>>>([
  ['learn', { lesson: /^[a-z0-9-]{1,64}$/ }],
  ['lab', labParameterPatterns],
  ['workbench', { operations: labParameterPatterns.run }],
  ...['overview', 'live', 'data', 'regions', 'storage', 'metrics', 'system', 'connect', 'docs'].map(
    (screen) => [screen, {}] as const,
  ),
])

/** The notable event that a link points at. Another version can find it even if it numbers events differently. */
export interface LinkAnchor {
  /** The kind of event, such as `violation.writes`, in up to 128 letters, digits and `_.-`. */
  readonly what: string
  /** The time of the event, in whole ms since the start of the cluster. */
  readonly atMs: number
  /** The number of events from the anchor to the cursor. It is -1 right before a violation. */
  readonly after: number
}

/** A place in a run. */
export interface LinkedPosition {
  readonly branch: string
  readonly event: number
  /** The region to show. By default, the Lab chooses one. */
  readonly regionId?: number | undefined
  /** The notable event by which another version of the program can find the position. */
  readonly sight?: LinkAnchor | undefined
}

/** The run and the position that a link to the Lab carries. */
export interface LabLink {
  /** The text of the run. */
  readonly text?: string | undefined
  /** The stand-in for a text that is too long for a link. Only a program that has the run can open it. */
  readonly fingerprint?: string | undefined
  /** The example with which the run began. */
  readonly exampleId?: string | undefined
  /** The position to open, if the link has one. */
  readonly position: LinkedPosition | undefined
}

/**
 * Finds a link in a text and sanitizes it. Links are untrusted, so only the part from `#/` or `dingodb-sandbox://` on
 * is kept, with known screens and parameters: it cannot lead to another site or run anything.
 * @returns an address within the page, such as `/lab?run=…&event=830`; undefined if there is no link
 * @throws SandboxError LINK_INVALID
 */
export function parseLinkAddress(input: string): string | undefined {
  const [link, path = '', query = ''] = linkPattern.exec(input) ?? []
  if (link === undefined) return undefined
  const [screen = ''] = parameterPatternsByScreen.has(path) ? [path] : (/^[a-z]*/.exec(path) ?? [])
  const patterns = parameterPatternsByScreen.get(screen)
  if (patterns === undefined) throw invalidLinkError(text('labErrors.linkedScreen', { screen: visibleText(path) }))
  const rawParameters = new URLSearchParams(query)
  const validParameters = new URLSearchParams()
  for (const [name, pattern] of Object.entries(patterns)) {
    const value = rawParameters.get(name)
    if (value === null) continue
    if (!pattern.test(value)) throw damagedLinkError()
    validParameters.set(name, value)
  }
  return addressOf(regionPathPattern.test(path) || documentPathPattern.test(path) ? path : screen, validParameters)
}

/** Returns whether a text contains a link to the Lab, as opposed to a file name. */
export const isLabLink = (input: string): boolean => labLinkPattern.test(input)

/** Returns whether a text begins like a link, even one copied from a browser, as opposed to a file name. */
export const isLink = (input: string): boolean =>
  new RegExp(`^(?:https?://[^\\s#]*)?${LINK_PREFIX_PATTERN}`, 'i').test(input)

/** Parses the link to the Lab in a text, or returns undefined if there is none. @throws SandboxError LINK_INVALID */
export async function parseLabLink(input: string): Promise<LabLink | undefined> {
  if (!isLabLink(input)) return undefined
  const parameters = Object.fromEntries(new URLSearchParams(parseLinkAddress(input)?.split('?')[1]))
  const { run, long, example, branch = MAIN_BRANCH, event, region, see, ms = 0, after = 0 } = parameters
  if ((run ?? long ?? example) === undefined) return undefined
  const sight = see === undefined ? undefined : { what: see, atMs: Number(ms), after: Number(after) }
  const regionId = region === undefined ? undefined : Number(region)
  return {
    text: run === undefined ? undefined : await decodeLinkPayload(run),
    fingerprint: long,
    exampleId: example,
    position: event === undefined ? undefined : { branch, event: Number(event), regionId, sight },
  }
}

/**
 * Encodes a run and a position as an address within the page, like those of {@link parseLinkAddress}.
 * @throws SandboxError LINK_INVALID if the run is too long, and there is no fingerprint to replace it
 */
export async function addressOfRun(link: LabLink & { readonly text: string }): Promise<string> {
  const { fingerprint, exampleId, position } = link
  const run = await encodeLinkPayload(link.text)
  if (run === undefined && fingerprint === undefined) throw runTooLongForLinkError()
  const { branch, event, regionId, sight } = position ?? {}
  const values = {
    ...(run === undefined ? { long: fingerprint } : { run }),
    branch: branch === MAIN_BRANCH ? undefined : branch,
    event,
    region: regionId,
    see: sight?.what,
    ms: sight?.atMs,
    after: sight?.after || undefined,
    example: exampleId,
  }
  const parameters = new URLSearchParams()
  for (const [name, value] of Object.entries(values)) if (value !== undefined) parameters.set(name, String(value))
  return addressOf('lab', parameters)
}

const runTooLongForLinkError = () =>
  new SandboxError('LINK_INVALID', text('labErrors.linkTooLong'), { advice: text('advice.saveRun') })

/** Makes the error for a link whose run this program does not have. */
export const runNotInLinkError = () =>
  new SandboxError('LINK_INVALID', text('labErrors.linkWithoutRun'), { advice: text('advice.askForRun') })

const addressOf = (screen: string, parameters: URLSearchParams): string =>
  `/${screen}?${String(parameters)}`.replace(/\?$/, '')

/** Compresses a text into a base64url link parameter. Returns undefined if it is too long for a link. */
export async function encodeLinkPayload(content: string): Promise<string | undefined> {
  const contentBytes = new TextEncoder().encode(content)
  if (contentBytes.length > MAX_RUN_CHARACTERS) return undefined
  const payload = toBase64(await compress(contentBytes, 'deflate'))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')
  return payload.length <= MAX_LINK_CHARACTERS ? payload : undefined
}

/** Restores the text that {@link encodeLinkPayload} encoded. @throws SandboxError LINK_INVALID */
export async function decodeLinkPayload(input: string): Promise<string> {
  try {
    const bytes = Uint8Array.from(atob(input.replaceAll('-', '+').replaceAll('_', '/')), (each) => each.charCodeAt(0))
    return new TextDecoder().decode(await decompress(bytes, 'deflate', MAX_RUN_CHARACTERS))
  } catch (thrown) {
    throw damagedLinkError(thrown)
  }
}

const invalidLinkError = (errorText: Text, cause?: unknown) => new SandboxError('LINK_INVALID', errorText, { cause })
export const damagedLinkError = (cause?: unknown) => invalidLinkError(text('labErrors.linkDamaged'), cause)
