import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { english, readSentences } from '#locales/database/text'
import { englishWithNames, type NodeNamer, type TextValue } from '#locales/text'
import { nodeOfMember } from './member-id'
import { shortNodeName } from './node-number'
import { roleOfStore, storeRoleNouns } from './store'

interface NamedStore {
  readonly id: number
  /** The store's `StoreType`. */
  readonly type?: string | undefined
}

/** Matches one or more ids with the words between them. An address such as `10.0.0.1` is not an id. */
const ID_LIST = /^\d[^.:]*$/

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
  readonly short = (nodeId: number): string => (this.#hasOwnNodes ? shortNodeName(nodeId) : String(nodeId))

  /** Returns `S1`, `store 20001` or `index node 21001`, for English sentences. */
  readonly phrase = (storeId: number): string => this.list([storeId])

  /** Returns `S1 and S2`, `stores 20001 and 20002` or `index nodes 21001 and 21002`. */
  readonly list = (storeIds: readonly number[]): string =>
    this.mention(storeIds.length === 1 ? 'store' : 'stores', new Intl.ListFormat('en').format(storeIds.map(String)))

  /** Returns `S1`, `Store 20001` or `Index node 21001`, for the beginning of an English sentence. */
  readonly subject = (storeId: number): string => this.mention('Store', String(storeId))

  /** Returns the words for a noun and a list of ids. Anything else, such as an address, stays as it is. */
  readonly mention = (noun: string, ids: string, isChinese = false): string => {
    if (!ID_LIST.test(ids)) return `${noun} ${ids}`
    if (!this.#hasOwnNodes) return `${this.#nounFor(noun, ids, isChinese)} ${ids}`
    const shortNames = ids.replace(/\d+/g, (id) => this.short(nodeOfMember(Number(id))))
    return /^\d/.test(shortNames) ? `${noun} ${ids}` : shortNames
  }

  /** Renders a text in English, with the names of its nodes. */
  readonly english = (content: TextValue): string => englishWithNames(content, this)

  /** Returns an error's English message with the names of its nodes. The message of another program stays as it is. */
  readonly messageOf = ({
    message,
    text,
    advice,
  }: Pick<SerializedSandboxError, 'message' | 'text' | 'advice'>): string =>
    [text, advice]
      .flatMap((part) => readSentences(part) ?? [])
      .reduce<string>((named, part) => named.replace(english(part), () => this.english(part)), message)

  /** Replaces the noun "store" by the role of the nodes with these ids, such as "index node", keeping its case and number. */
  #nounFor(noun: string, ids: string, isChinese: boolean): string {
    if (!/^store/i.test(noun)) return noun
    const roles = new Set(
      ids.match(/\d+/g)?.map((id) => roleOfStore(this.#stores.find((store) => store.id === Number(id)) ?? {})),
    )
    const [role = 'store'] = roles
    if (role === 'store' && roles.size === 1) return noun
    if (isChinese) return roles.size === 1 ? chineseNouns[role] : '节点'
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
