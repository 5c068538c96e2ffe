// A recursive descent parser that compiles the condition of a breakpoint to a predicate. A condition consists of
// comparisons of a fact with a literal, combined with parentheses, `!`, `&&` and `||`, in that order of precedence.

import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { nodeNameOf, parseNodeName } from '../model/node-number'
import { raftMessageTypes } from '../model/raft-message-types'

/** The facts that a condition can compare; undefined where one does not apply. */
export interface StageFacts {
  /** The name of the stage. A stage that an added Engine marks has its author's name, such as `cache.lookup`. */
  readonly stage: string
  /** The name of the node, such as `store-2`. */
  readonly node: string
  readonly region: number | undefined
  readonly operation: string | undefined
  /** The key decoded as Latin-1, which gives one character per byte. */
  readonly key: string | undefined
  readonly index: number | undefined
  readonly term: number | undefined
  /** The type of the Raft message, such as `AppendEntries`. */
  readonly message: string | undefined
  /** The name of the node at the other end of a message. */
  readonly peer: string | undefined
}

/** A compiled condition, which returns whether a stage matches. */
export type BreakpointCondition = (facts: StageFacts) => boolean

const factNames = ['stage', 'node', 'region', 'operation', 'key', 'index', 'term', 'message', 'peer'] as const
type FactName = (typeof factNames)[number]
const comparisons = ['==', '!=', '<=', '>=', '<', '>', 'startsWith'] as const
type Comparison = (typeof comparisons)[number]

interface Token {
  readonly kind: 'name' | 'number' | 'text' | 'sign' | 'end'
  readonly text: string
  readonly at: number
}

/**
 * Parses a condition such as `index > 10 && node == 'S2'` or `key startsWith 'user'`. Comparing a missing fact is
 * false, also with `!=`.
 *
 * @throws SandboxError BREAKPOINT_CONDITION_INVALID with the offset of the problem in `details.at`
 */
export function parseCondition(source: string): BreakpointCondition {
  if (source.trim() === '') return () => true
  return new ConditionParser(source).parse()
}

class ConditionParser {
  readonly #source: string
  readonly #tokens: readonly Token[]
  #position = 0

  constructor(source: string) {
    this.#source = source
    this.#tokens = tokenize(source)
  }

  parse(): BreakpointCondition {
    const condition = this.#parseOr()
    this.#expect('end', '')
    return condition
  }

  #parseOr(): BreakpointCondition {
    let left = this.#parseAnd()
    while (this.#accept('sign', '||')) {
      const leftOperand = left
      const rightOperand = this.#parseAnd()
      left = (facts) => leftOperand(facts) || rightOperand(facts)
    }
    return left
  }

  #parseAnd(): BreakpointCondition {
    let left = this.#parseUnary()
    while (this.#accept('sign', '&&')) {
      const leftOperand = left
      const rightOperand = this.#parseUnary()
      left = (facts) => leftOperand(facts) && rightOperand(facts)
    }
    return left
  }

  #parseUnary(): BreakpointCondition {
    if (this.#accept('sign', '!')) {
      const operand = this.#parseUnary()
      return (facts) => !operand(facts)
    }
    if (this.#accept('sign', '(')) {
      const innerCondition = this.#parseOr()
      this.#expect('sign', ')')
      return innerCondition
    }
    return this.#parseComparison()
  }

  #parseComparison(): BreakpointCondition {
    const nameToken = this.#peek()
    const name = factNames.find((candidate) => nameToken.kind === 'name' && candidate === nameToken.text)
    if (name === undefined) {
      throw conditionError(this.#source, nameToken, 'name')
    }
    this.#position += 1
    const operatorToken = this.#peek()
    const comparison = comparisons.find((candidate) => candidate === operatorToken.text)
    if (comparison === undefined || operatorToken.kind === 'text') {
      throw conditionError(this.#source, operatorToken, 'comparison')
    }
    this.#position += 1
    const valueToken = this.#peek()
    if (valueToken.kind !== 'number' && valueToken.kind !== 'text') {
      throw conditionError(this.#source, valueToken, 'value')
    }
    this.#position += 1
    const value = valueToken.kind === 'number' ? Number(valueToken.text) : valueToken.text
    if (comparison === 'startsWith' && typeof value !== 'string') {
      throw conditionError(this.#source, valueToken, 'text')
    }
    if (name === 'message' && !isKnownMessageType(comparison, String(value))) {
      throw conditionError(this.#source, valueToken, 'message')
    }
    const comparesNodeName = (name === 'node' || name === 'peer') && (comparison === '==' || comparison === '!=')
    const nodeId = comparesNodeName ? parseNodeName(String(value)) : undefined
    return compileComparison(name, comparison, nodeId === undefined ? value : nodeNameOf(nodeId))
  }

  #peek(): Token {
    // `#position` never passes the last token, `end`.
    return this.#tokens[this.#position] as Token
  }

  #accept(kind: Token['kind'], text: string): boolean {
    const token = this.#peek()
    if (token.kind !== kind || token.text !== text) return false
    this.#position += 1
    return true
  }

  #expect(kind: Token['kind'], text: string): void {
    if (this.#accept(kind, text)) return
    throw conditionError(this.#source, this.#peek(), kind === 'end' ? 'end' : 'parenthesis')
  }
}

/**
 * Whether a value matches a known Raft message type. With an unknown name, such as one from another Raft library, a
 * breakpoint would silently never pause.
 */
function isKnownMessageType(comparison: Comparison, value: string): boolean {
  return raftMessageTypes.some((type) => (comparison === 'startsWith' ? type.startsWith(value) : type === value))
}

function compileComparison(name: FactName, comparison: Comparison, value: string | number): BreakpointCondition {
  return (facts) => {
    const fact = facts[name]
    if (fact === undefined || typeof fact !== typeof value) return false
    switch (comparison) {
      case '==':
        return fact === value
      case '!=':
        return fact !== value
      case '<':
        return fact < value
      case '<=':
        return fact <= value
      case '>':
        return fact > value
      case '>=':
        return fact >= value
      case 'startsWith':
        return String(fact).startsWith(String(value))
    }
  }
}

const tokenPattern =
  /\s*(?:(?<name>[A-Za-z]+)|(?<number>\d+(?:\.\d+)?)|'(?<single>[^']*)'|"(?<double>[^"]*)"|(?<sign>&&|\|\||==|!=|<=|>=|[<>!()]))/y

function tokenize(source: string): readonly Token[] {
  const tokens: Token[] = []
  let offset = 0
  while (source.slice(offset).trim() !== '') {
    tokenPattern.lastIndex = offset
    const groups = tokenPattern.exec(source)?.groups
    const start = offset + (/^\s*/.exec(source.slice(offset))?.[0].length ?? 0)
    if (groups === undefined) {
      throw conditionError(source, { at: start }, 'sign')
    }
    const { name, number, single, double, sign } = groups
    if (name !== undefined) tokens.push({ kind: 'name', text: name, at: start })
    else if (number !== undefined) tokens.push({ kind: 'number', text: number, at: start })
    else if (sign !== undefined) tokens.push({ kind: 'sign', text: sign, at: start })
    else tokens.push({ kind: 'text', text: single ?? double ?? '', at: start })
    offset = tokenPattern.lastIndex
  }
  tokens.push({ kind: 'end', text: '', at: source.length })
  return tokens
}

/** The kind of token that the parser expected where it found a syntax error. */
export type ExpectedToken = 'name' | 'comparison' | 'value' | 'text' | 'message' | 'parenthesis' | 'sign' | 'end'

export interface ConditionSyntaxError {
  /** The zero-based offset of the error in the condition. */
  readonly at: number
  readonly expected: ExpectedToken
}

/** Returns a condition's syntax error; undefined if it is valid. */
export function findConditionError(source: string): ConditionSyntaxError | undefined {
  try {
    parseCondition(source)
    return undefined
  } catch (error) {
    if (!SandboxError.is(error, 'BREAKPOINT_CONDITION_INVALID')) throw error
    const { at, expected } = error.details as ConditionSyntaxError & SandboxError['details']
    return { at, expected }
  }
}

function conditionError(source: string, { at }: Pick<Token, 'at'>, expected: ExpectedToken): SandboxError {
  const problem = text(`traceErrors.expected.${expected}`, { column: at + 1 })
  return new SandboxError(
    'BREAKPOINT_CONDITION_INVALID',
    text('traceErrors.condition', { condition: source, problem }),
    {
      details: { source, at, expected },
    },
  )
}
