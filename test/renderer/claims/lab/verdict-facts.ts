import type { LoggedRequest } from '../../../../src-main/tools/simulation/cluster/clients/request-log'

const isTransaction = ({ kind }: LoggedRequest) => kind === 'append' || kind === 'read'
const isWrite = ({ kind }: LoggedRequest) => /^(put|delete|append)/.test(kind)
/** A scan is stopped at the first key that is out of order, before it gets a mark. */
const isWrong = ({ kind, mark, outcome }: LoggedRequest) =>
  mark === 'wrong' || (kind === 'scan' && outcome === undefined)

/** The words of verdicts, each with the request that a run needs for it. */
const needs: ReadonlyArray<readonly [RegExp, (request: LoggedRequest) => boolean]> = [
  [/\bwrite\b/, isWrite],
  [/confirmed write/, (request) => isWrite(request) && request.outcome === 'done'],
  [/\btransaction\b/, isTransaction],
  [/committed transaction|earlier commit/, ({ kind, outcome }) => kind === 'append' && outcome === 'done'],
  [/reported as aborted/, ({ kind, outcome }) => kind === 'append' && outcome === 'refused'],
  [/took effect/, ({ kind }) => kind === 'append'],
  [/(?<!failed or )got a wrong answer/, isWrong],
  [/\bscan\b/, ({ kind }) => kind === 'scan'],
  [/\bvectors\b/, ({ kind }) => kind.startsWith('search')],
]

/** Returns the words of an English verdict that no request of the run supports. */
export const unsupportedWords = (verdict: string, requests: readonly LoggedRequest[]): readonly string[] =>
  needs.flatMap(([words, isNeeded]) => (requests.some(isNeeded) ? [] : (words.exec(verdict) ?? [])))
