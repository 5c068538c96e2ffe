import { errorMessage, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { interpolate, render, type NodeNamer, type TextValue } from '#locales/text'
import { nodeOfMember } from './member-id'
import { shortNodeName } from './node-number'
import { roleOfStore, storeRoleNouns } from './store'

interface NamedStore {
  readonly id: number
  /** The store's `StoreType`. */
  readonly type?: string | undefined
}

const chineseNouns = { store: 'Store', index: '索引节点', document: '文档节点' } as const

/**
 * Names the nodes of one cluster for users: `S1` and `C1` if this program runs them, and otherwise their ids. The ids alone do not
 * show which applies, because DingoDB's scripts use the same ones.
 */
export class NodeNames implements NodeNamer {
  readonly #hasOwnNodes: boolean
  readonly #stores: readonly NamedStore[]

  /**
   * Creates the names for one cluster.
   * @param hasOwnNodes whether this program runs the nodes
   * @param stores needed only to recognise the index and document nodes of DingoDB
   */
  constructor(hasOwnNodes: boolean, stores: readonly NamedStore[] = []) {
    this.#hasOwnNodes = hasOwnNodes
    this.#stores = stores
  }

  /** Returns `S1` or `20001`, for tables and badges. */
  readonly short = (nodeId: number): string =>
    this.#hasOwnNodes ? shortNodeName(nodeOfMember(nodeId)) : String(nodeId)

  /** Returns `S1`, `store 20001` or `index node 21001`, for English sentences. */
  readonly phrase = (storeId: number): string => this.list([storeId])

  /** Returns `S1 and S2`, `stores 20001 and 20002` or `index nodes 21001 and 21002`. */
  readonly list = (storeIds: readonly number[]): string =>
    interpolate('{store ids} | {stores ids}', { ids: text.node(storeIds), count: storeIds.length }, { nodes: this })

  /** Returns `S1`, `Store 20001` or `Index node 21001`, for the beginning of an English sentence. */
  readonly subject = (storeId: number): string => interpolate('{Store id}', { id: text.node(storeId) }, { nodes: this })

  /** Renders a text in English, with the names of its nodes. */
  readonly english = (content: TextValue): string => render(content, { nodes: this })

  /** Returns an error's English message with the names of its nodes. The message of another program stays as it is. */
  readonly messageOf = (error: Pick<SerializedSandboxError, 'message' | 'text' | 'advice'>): string =>
    errorMessage(error, { nodes: this })

  /** `S1` needs no noun. Otherwise, "store" becomes the nodes' role, such as "index node", in the same case and number. */
  readonly nounFor = (noun: string, nodeIds: readonly number[], language: string): string | undefined => {
    if (this.#hasOwnNodes) return nodeIds.some((id) => this.short(id) === String(nodeOfMember(id))) ? noun : undefined
    if (!/^store/i.test(noun)) return noun
    const roles = new Set(nodeIds.map((id) => roleOfStore(this.#stores.find((store) => store.id === id) ?? {})))
    const [role = 'store'] = roles
    if (role === 'store' && roles.size === 1) return noun
    if (language !== 'en') return roles.size === 1 ? chineseNouns[role] : '节点'
    const singular = roles.size === 1 ? storeRoleNouns[role] : 'node'
    const roleNoun = noun.endsWith('s') ? `${singular}s` : singular
    return noun.startsWith('S') ? roleNoun.charAt(0).toUpperCase() + roleNoun.slice(1) : roleNoun
  }
}

/** The names of the nodes in a cluster that this program runs or simulates. */
export const ownNodeNames = new NodeNames(true)

/** Returns the names of the nodes in an overview. Without one, all nodes have their ids. */
export function nodeNamesOf(
  overview:
    | { readonly hasOwnNodes?: boolean; readonly stores: ReadonlyArray<{ storeId: number; type?: string }> }
    | undefined,
): NodeNames {
  const stores = overview?.stores.map(({ storeId, type }) => ({ id: storeId, type }))
  return new NodeNames(overview !== undefined && overview.hasOwnNodes !== false, stores)
}
