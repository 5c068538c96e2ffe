// A function that calls itself after an `await` never overflows the stack, so it can run forever, like a loop.
// This module finds such cycles of calls within one file. It goes by names, and knows `name()` and `this.name()`.

import type { AnyNode, Function as FunctionNode, MethodDefinition, Node, Property, PropertyDefinition } from 'acorn'

/** Functions that call each other in a cycle, and those calls in the order of the code. */
export interface Recursion {
  readonly functions: readonly FunctionNode[]
  readonly calls: readonly Node[]
}

interface NamedFunction {
  readonly node: FunctionNode
  readonly names: readonly string[]
  /** The calls in its body, including those in its unnamed callbacks. */
  readonly calls: Array<{ readonly node: Node; readonly name: string }>
}

/** Returns the recursions of a program. A name that several functions have is left out, because its calls are unclear. */
export function findRecursions(program: Node): readonly Recursion[] {
  const functions = namedFunctionsOf(program)
  const byName = new Map<string, NamedFunction | undefined>()
  for (const each of functions) for (const name of each.names) byName.set(name, byName.has(name) ? undefined : each)
  const reachedFrom = (start: NamedFunction) => {
    const reached = new Set<NamedFunction | undefined>(start.calls.map(({ name }) => byName.get(name)))
    for (const each of reached) for (const { name } of each?.calls ?? []) reached.add(byName.get(name))
    return reached
  }
  const reach = new Map(functions.map((each) => [each, reachedFrom(each)]))
  return functions.flatMap((first) => {
    const cycle = functions.filter((other) => reach.get(first)?.has(other) && reach.get(other)?.has(first))
    if (cycle[0] !== first) return []
    const calls = cycle.flatMap((each) => each.calls).filter(({ name }) => cycle.some((to) => to === byName.get(name)))
    return {
      functions: cycle.map(({ node }) => node),
      calls: calls.map(({ node }) => node).sort((left, right) => left.start - right.start),
    }
  })
}

/** Whether a field of a node holds another node. */
export const isNode = (value: unknown): value is AnyNode => typeof (value as Node | null | undefined)?.type === 'string'

function namedFunctionsOf(program: Node): readonly NamedFunction[] {
  const functions: NamedFunction[] = []
  /** @param outerOwner the class or object that `this` means around the node */
  function visit(node: AnyNode, parent: AnyNode, around: NamedFunction | undefined, outerOwner: Node): void {
    const owner = isMethod(node) ? parent : outerOwner
    if (node.type === 'CallExpression') around?.calls.push({ node, name: nameOf(node.callee, owner) })
    const names = node.type.includes('Function') ? namesOf(node as FunctionNode, parent, owner) : []
    const own = names.length === 0 ? undefined : { node: node as FunctionNode, names, calls: [] }
    if (own !== undefined) functions.push(own)
    for (const child of Object.values(node).flat().filter(isNode)) visit(child, node, own ?? around, owner)
  }
  visit(program as AnyNode, program as AnyNode, undefined, program)
  return functions
}

const isMethod = (node: AnyNode): node is MethodDefinition | PropertyDefinition | Property =>
  node.type === 'MethodDefinition' ||
  node.type === 'PropertyDefinition' ||
  (node.type === 'Property' && node.value.type === 'FunctionExpression')

function namesOf({ id }: FunctionNode, parent: AnyNode, owner: Node): readonly string[] {
  const variable = parent.type === 'VariableDeclarator' ? nameOf(parent.id, owner) : ''
  const given = isMethod(parent) ? memberName(parent.key, owner) : variable
  return [...new Set([id?.name ?? '', given])].filter((name) => name !== '')
}

/** Returns the name of a variable or of a member of `this`, and an empty text for any other expression. */
function nameOf(node: AnyNode, owner: Node): string {
  if (node.type === 'Identifier') return node.name
  const isOwnMember = node.type === 'MemberExpression' && node.object.type === 'ThisExpression' && !node.computed
  return isOwnMember ? memberName(node.property, owner) : ''
}

/** The name includes its owner, because an engine and its snapshots have methods with the same names. */
const memberName = (key: AnyNode, owner: Node): string =>
  key.type === 'Identifier' || key.type === 'PrivateIdentifier' ? `${owner.start} ${key.type} ${key.name}` : ''
