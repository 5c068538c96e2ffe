// Rewrites a user's JavaScript so that it counts how often each statement runs. V8 could count that itself, but only
// through its inspector, which a confined process of Node 20 or 22 does not have.
//
// The code only gets insertions without line breaks, so errors keep their lines.

import { parse, type AnyNode, type Node } from 'acorn'
import { findRecursions, isNode } from './find-recursions'

/** The name of the global object that the rewritten code calls. statement-counters.ts defines it. */
export const COUNTERS_GLOBAL = 'dingoSandboxCounters'

/** A counted statement or expression. Lines begin at 1, and columns at 0. */
export interface CountedPlace {
  readonly start: readonly [line: number, column: number]
  readonly end: readonly [line: number, column: number]
  /** The offset of the named function around it, or 0 outside of functions. */
  readonly functionId: number
  /** For the counters of a loop or recursion, the index of the counter that says how often it has begun. */
  readonly loopOf?: number | undefined
}

const uncountedStatements = /^(?:Import|Export|FunctionDeclaration|EmptyStatement)/

/** Returns the code with counters. Code that does not parse stays as it is, so that Node reports the error. */
export function addCounters(code: string, url: string, sourceType: 'module' | 'commonjs'): string {
  let program: Node
  try {
    program = parse(code, { ecmaVersion: 'latest', sourceType, locations: true })
  } catch {
    return code
  }
  const places: CountedPlace[] = []
  const insertions: Array<readonly [offset: number, text: string]> = []
  const addPlace = ({ loc }: Node, functionId: number, loopOf?: number) => {
    const { start, end } = loc as NonNullable<Node['loc']>
    return places.push({ start: [start.line, start.column], end: [end.line, end.column], functionId, loopOf }) - 1
  }

  // A look at the clock is too slow for each round of a tight loop, but a loop that waits may make few rounds.
  const roundsPerLook = (...nodes: readonly Node[]) =>
    nodes.some(({ start, end }) => /\bawait\b|\.then\b/.test(code.slice(start, end))) ? 1 : 64
  /** The code that runs before a recursive call, or before the body of a recursive function. */
  const recursionCode = new Map<Node, string>()
  for (const { functions, calls } of findRecursions(program)) {
    // Each entry counts as a beginning, and each recursive call takes that back.
    const begun = addPlace(calls[0] as Node, 0, places.length)
    for (const { body } of functions) recursionCode.set(body, `$dingoCount(${begun})`)
    for (const each of calls) {
      const round = `$dingoRound(${addPlace(each, 0, begun)}, ${roundsPerLook(...functions)}), $dingoCount(${begun}, -1)`
      recursionCode.set(each, [recursionCode.get(each) ?? [], round].flat().join())
    }
  }

  /** @param statement the counter of the nearest statement around the node */
  function visit(node: AnyNode, functionId: number, statement: number): void {
    const ownId = namesFunction(node) ? node.start + 1 : functionId
    const recursion = recursionCode.has(node) ? call(`(${recursionCode.get(node)})`) : undefined
    if (recursion !== undefined && node.type === 'BlockStatement') {
      const first = node.body.find((each) => !('directive' in each))
      insertions.push([first?.start ?? node.end - 1, `;${recursion};`])
    } else if (recursion !== undefined) insertions.push([node.start, `(${recursion},`])
    for (const [field, value] of Object.entries(node)) {
      for (const child of (Array.isArray(value) ? value : [value]).filter(isNode)) {
        const role = roleOf(node, field, child, Array.isArray(value))
        const isCounted = role !== undefined && child.type !== 'BlockStatement' && child.type !== 'EmptyStatement'
        const counter = isCounted ? addPlace(node.type === 'ArrowFunctionExpression' ? node : child, ownId) : statement
        const count = isCounted ? call(`$dingoCount(${counter})`) : ''
        const round =
          role === 'loop' ? `${call(`$dingoRound(${addPlace(child, ownId, statement)}, ${roundsPerLook(node)})`)};` : ''
        const [before, after] =
          role === 'expression'
            ? [`(${count},`, ')']
            : role === 'listed'
              ? [`${count};`, '']
              : [`{${round}${count};`, '}']
        if (role !== undefined) insertions.push([child.start, before])
        visit(child, ownId, counter)
        if (role !== undefined) insertions.push([child.end, after])
      }
    }
    if (recursion !== undefined && node.type !== 'BlockStatement') insertions.push([node.end, ')'])
  }
  visit(program as AnyNode, 0, 0)

  let counted = ''
  let copied = 0
  for (const [offset, text] of insertions.sort(([left], [right]) => left - right)) {
    counted += code.slice(copied, offset) + text
    copied = offset
  }
  // Functions are hoisted, so these work before the end of the module has run.
  const counters = `($dingoCounts ??= ${COUNTERS_GLOBAL}.add(${JSON.stringify(url)}, ${JSON.stringify(JSON.stringify(places))}))`
  return `${counted}${code.slice(copied)}
;var $dingoCounts
function $dingoCount(at, by = 1) { return ${counters}[at] += by }
function $dingoRound(at, rounds) { if ($dingoCount(at) % rounds === 0) ${COUNTERS_GLOBAL}.onRounds() }
$dingoCount(${places.length})`
}

/** Guards the call of a counter. A function can be turned into text and run elsewhere, such as in a worker. */
const call = (counter: string) => `typeof $dingoCount == 'function' && ${counter}`

/** Whether a node declares a function, or gives one a name. */
function namesFunction(node: AnyNode): boolean {
  const value =
    'init' in node ? node.init : 'value' in node ? node.value : node.type === 'AssignmentExpression' && node.right
  return node.type === 'FunctionDeclaration' || (isNode(value) && value.type.includes('Function'))
}

/** Returns how a child gets its counter, or undefined if it needs none. */
function roleOf(parent: AnyNode, field: string, child: AnyNode, isInList: boolean) {
  const { type } = parent
  if (isInList) {
    const isStatement = type === 'SwitchCase' ? field === 'consequent' : field === 'body' && type !== 'ClassBody'
    return isStatement && !uncountedStatements.test(child.type) && !('directive' in child) ? 'listed' : undefined
  }
  if (field === 'body' && /^(?:For|While|DoWhile)/.test(type)) return 'loop'
  if (child.type === 'BlockStatement') return undefined
  if (type === 'ArrowFunctionExpression') return field === 'body' ? 'expression' : undefined
  // The right side of `full && compact()` is a statement in all but form. A default value is not worth a line in a verdict.
  const isConditional = field === 'right' && 'operator' in parent && /^(?:&&|\|\||\?\?)/.test(parent.operator)
  if (isConditional)
    return /^(?:Call|Await|Assignment|Update|Chain)Expression/.test(child.type) ? 'expression' : undefined
  if (field !== 'consequent' && field !== 'alternate') return undefined
  return type === 'IfStatement' ? 'branch' : 'expression'
}
