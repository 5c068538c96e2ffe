import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { GuardContext } from './read-conditions'
import { methodsByService } from './reading-methods'

/** The decision whether a client may send a request to a remote cluster. */
export type GuardDecision<Request> =
  /** The allowed `request` may differ from the original, for example by a lower limit. */
  { readonly isAllowed: true; readonly request: Request } | { readonly isAllowed: false; readonly reason: Text }

/** Returns true unless a request is known to only read. `method` has the same form as for {@link guardRequest}. */
export function mayWrite(method: string, request: object): boolean {
  const [service, name] = splitMethodName(method)
  const { reads = [], readsIf = {}, onRequest = {}, queries } = methodsByService.get(service) ?? {}
  if (queries?.[name]?.(request) === true) return false
  return !reads.includes(name) && readsIf[name] === undefined && onRequest[name] === undefined
}

function splitMethodName(method: string): readonly [service: string, name: string] {
  const dotIndex = method.lastIndexOf('.')
  return [method.slice(0, dotIndex), method.slice(dotIndex + 1)]
}

/**
 * Decides from its method and fields whether a request may be sent to a remote cluster. Unknown methods count as
 * changes.
 * @param method such as `dingodb.pb.store.StoreService.KvGet`
 * @param request missing fields have their defaults
 */
export function guardRequest<Request extends object>(
  method: string,
  request: Request,
  context: GuardContext = {},
): GuardDecision<Request> {
  const [service, name] = splitMethodName(method)
  const refuse = (reason: Text | string) =>
    ({ isAllowed: false, reason: text('requestErrors.notSent', { method: name, reason }) }) as const
  const policy = methodsByService.get(service)
  if (policy?.reads.includes(name) === true) return { isAllowed: true, request }
  if (policy?.queries?.[name]?.(request) === true) return { isAllowed: true, request }
  const refusal = policy?.refused?.[name]
  if (refusal !== undefined) return refuse(refusal)
  const expensiveReadCondition = policy?.onRequest?.[name]
  if (expensiveReadCondition !== undefined && context.isRequested !== true) {
    return refuse('It is expensive for the cluster, so it is only sent if the user asks for it.')
  }
  const changeCondition = context.mayChange === true ? policy?.changesIf?.[name] : undefined
  const condition = expensiveReadCondition ?? policy?.readsIf?.[name] ?? changeCondition
  if (condition === undefined) {
    if (context.mayChange !== true) {
      const advice = context.howToAllowChanges ?? text('requestErrors.allowWriting')
      return refuse(text('requestErrors.mayChange', { advice }))
    }
    const isSafeChange = policy?.changes?.includes(name) ?? true
    return isSafeChange ? { isAllowed: true, request } : refuse('It can crash a node.')
  }
  const checked = condition(request, context)
  return typeof checked === 'string' ? refuse(checked) : { isAllowed: true, request: checked as Request }
}
