import type { DecisionView } from '#database/model/decision-view'
import { interpolate } from '../text'

const en = {
  because: '{what} because {why}.',
  done: {
    split: 'Region {region} was split at {key} into {target} and {region}',
    merge: 'Region {region} was merged into region {target}',
    move: 'A replica of region {region} moved from {from} to {to}',
    transfer: '{from} handed the leadership of region {region} over to {to}',
  },
  suggested: {
    split: 'Split region {region} at {key}',
    merge: 'Merge region {region} into region {target}',
    move: 'Move a replica of region {region} from {from} to {to}',
    transfer: 'Make {to} the leader of region {region} in place of {from}',
  },
  /** The reasons that follow the messages of `done` and `suggested`. */
  reason: {
    'too-large': 'it reached {size}; the limit is {sizeLimit}',
    'too-many-keys': 'it reached {keys} keys; the limit is {keysLimit}',
    'neighbours-small': 'both together had only {bothSizes} left',
    'unequal-leaders': '{from} had {fromCount} leaders and {to} had {toCount}',
    'unequal-regions': '{from} had {fromCount} replicas and {to} had {toCount}',
    'store-leaving': '{from} was leaving the cluster',
    'store-lost': '{from} did not answer for {silence}',
  },
  notYet: '{what}: {why}.',
  waiting: {
    repair: 'The replicas of a lost store are not replaced yet',
    drain: 'A store is not drained yet',
    split: 'A large region is not split yet',
    merge: 'Small regions are not merged yet',
    'balance-leaders': 'Leaders are not balanced yet',
    'balance-regions': 'Replicas are not balanced yet',
  },
  obstacle: {
    'waiting-for-job': 'another change is running',
    watched: 'they stay where they are while you watch a region on Live, and for a few seconds after that',
    'no-split-key': 'all data of region {region} belongs to one key',
    'no-region-ready': 'its leader does not answer',
    refused: 'the coordinators refused the change ({error})',
    'being-changed': 'region {region} is being changed',
    'no-leader': 'region {region} has no leader',
    'not-normal': 'region {region} is being created or deleted',
    'not-replicated': 'region {region} has no Raft group, so it cannot move',
    'refused-recently': 'a change of region {region} was refused a moment ago',
    'replica-not-ready': 'a replica of region {region} does not answer',
    'changed-recently': 'region {region} was changed less than a minute ago',
    'no-other-store': 'no other running store can take a replica of region {region}',
  },
  calm: 'Nothing to do: no region is too large, and replicas and leaders are spread evenly over the stores.',
  resting: 'The schedulers pause while you have breakpoints or step through a request, or because a setting says so.',
  off: 'The schedulers are off.',
}

const zhCN: typeof en = {
  because: '{what}，因为{why}。',
  done: {
    split: 'Region {region} 在 {key} 处分裂为 {target} 和 {region}',
    merge: 'Region {region} 已合并到 Region {target}',
    move: 'Region {region} 的一个副本从 {from} 迁移到了 {to}',
    transfer: 'Region {region} 的 leader 由 {from} 换成了 {to}',
  },
  suggested: {
    split: '在 {key} 处分裂 Region {region}',
    merge: '把 Region {region} 合并到 Region {target}',
    move: '把 Region {region} 的一个副本从 {from} 迁移到 {to}',
    transfer: '把 Region {region} 的 leader 由 {from} 换成 {to}',
  },
  reason: {
    'too-large': '数据达到了 {size}，上限是 {sizeLimit}',
    'too-many-keys': ' key 达到了 {keys} 个，上限是 {keysLimit} 个',
    'neighbours-small': '两者的数据加起来只剩 {bothSizes}',
    'unequal-leaders': ' {from} 上有 {fromCount} 个 leader，{to} 上有 {toCount} 个',
    'unequal-regions': ' {from} 上有 {fromCount} 个副本，{to} 上有 {toCount} 个',
    'store-leaving': ' {from} 要离开集群',
    'store-lost': ' {from} 有 {silence}没有应答',
  },
  notYet: '{what}：{why}。',
  waiting: {
    repair: '失联 Store 上的副本还没有补齐',
    drain: '有 Store 还没有腾空',
    split: '有较大的 Region 还没有分裂',
    merge: '较小的 Region 还没有合并',
    'balance-leaders': 'Leader 还没有均衡',
    'balance-regions': '副本还没有均衡',
  },
  obstacle: {
    'waiting-for-job': '另一项更改正在进行',
    watched: '你在“实况”中查看 Region 期间以及之后的几秒内，leader 保持不动',
    'no-split-key': 'Region {region} 的数据全部属于同一个 key',
    'no-region-ready': '它的 leader 没有应答',
    refused: 'Coordinator 拒绝了更改（{error}）',
    'being-changed': 'Region {region} 正在更改',
    'no-leader': 'Region {region} 没有 leader',
    'not-normal': 'Region {region} 正在创建或删除',
    'not-replicated': 'Region {region} 没有 Raft 组，无法迁移',
    'refused-recently': 'Region {region} 的更改刚刚被拒绝',
    'replica-not-ready': 'Region {region} 有副本没有应答',
    'changed-recently': 'Region {region} 更改后还不到一分钟',
    'no-other-store': '没有其他运行中的 Store 可以接收 Region {region} 的副本',
  },
  calm: '暂时不需要更改：没有过大的 Region，副本和 leader 也均匀分布在各个 Store 上。',
  resting: '你设有断点、正在单步执行请求或设置了暂停时，调度会暂停。',
  off: '调度已关闭。',
}

/** The messages about the schedulers' decisions, for the window and the command line. */
export const decisionMessages = { en, zhCN }
export type DecisionLanguage = keyof typeof decisionMessages

/**
 * Describes a change and its reason, or why nothing was changed:
 * `Region 80001 was split at people/m ... because it reached 1.2 MiB ...`.
 * @param storeName returns a name such as `S1`
 */
export function describeDecision(
  decision: DecisionView,
  language: DecisionLanguage,
  storeName: (storeId: number) => string,
): string {
  const messages = decisionMessages[language]
  const { change, jobId, reason, scheduler } = decision
  const parameters = messageParametersOf(decision, language, storeName)
  if (change !== undefined && reason !== 'refused') {
    const actionMessage = messages[jobId > 0 ? 'done' : 'suggested'][change]
    return buildSentence(
      messages.because,
      interpolate(actionMessage, parameters),
      describeDecisionReason(decision, language, storeName),
    )
  }
  const rejection = decisiveRejection(decision)
  const why = messageFor(messages.obstacle, rejection?.reason ?? reason)
  const region = String(rejection?.regionId ?? decision.regionId)
  return buildSentence(messages.notYet, messages.waiting[scheduler], interpolate(why, { ...parameters, region }))
}

/** Describes why a change was made, for the end of a sentence: `S1 had 4 leaders and S2 had 2`. */
export function describeDecisionReason(
  decision: DecisionView,
  language: DecisionLanguage,
  storeName: (storeId: number) => string,
): string {
  return interpolate(
    messageFor(decisionMessages[language].reason, decision.reason),
    messageParametersOf(decision, language, storeName),
  )
}

function messageParametersOf(
  { figures, error, ...decision }: DecisionView,
  language: DecisionLanguage,
  storeName: (storeId: number) => string,
): Readonly<Record<string, string>> {
  return {
    region: String(decision.regionId),
    target: String(decision.targetRegionId),
    key: decision.splitKey,
    from: storeName(decision.fromStoreId),
    to: storeName(decision.toStoreId),
    size: formatSize(figures['regionSize']),
    sizeLimit: formatSize(figures['regionMaxSize']),
    keys: formatCount(figures['regionKeys']),
    keysLimit: formatCount(figures['splitKeysNumber']),
    bothSizes: formatSize((figures['regionSize'] ?? 0) + (figures['targetSize'] ?? 0)),
    fromCount: formatCount(figures['from']),
    toCount: formatCount(figures['to']),
    silence: formatDuration(figures['silentMs'], language),
    error,
  }
}

/** Whether a scheduler waits for another store, to which it could move replicas. */
export function needsStore({
  reason,
  rejections,
}: {
  readonly reason: string
  readonly rejections: ReadonlyArray<{ readonly reason: string }>
}): boolean {
  return reason === 'no-region-ready' && rejections.some((rejection) => rejection.reason === 'no-other-store')
}

/** Returns the rejection that explains why no region was ready, preferably one that the user can resolve. */
function decisiveRejection({ reason, rejections }: DecisionView): DecisionView['rejections'][number] | undefined {
  if (reason !== 'no-region-ready') return undefined
  return rejections.find((rejection) => rejection.reason === 'no-other-store') ?? rejections[0]
}

const buildSentence = (template: string, what: string, why: string): string =>
  interpolate(template, { what: what.charAt(0).toUpperCase() + what.slice(1), why })

/** Returns the message for a reason code, or the code itself, because newer coordinators may have other reasons. */
const messageFor = (messages: Readonly<Record<string, string>>, code: string): string => messages[code] ?? code

/** Formats a size, such as `12 KiB` or `1.2 MiB`. */
function formatSize(bytes = 0): string {
  const [value, unit] = bytes < 1024 * 1024 ? [bytes / 1024, 'KiB'] : [bytes / (1024 * 1024), 'MiB']
  const digits = Number.isInteger(value) || value >= 100 ? 0 : 1
  return `${value.toFixed(digits)} ${unit}`
}

const formatCount = (count = 0): string => count.toLocaleString('en')

/** Formats a duration, such as `45 s` or `5 min`. */
function formatDuration(ms = 0, language: DecisionLanguage): string {
  const seconds = Math.round(ms / 1_000)
  const [value, unit] = seconds < 120 ? [seconds, 's'] : [Math.round(seconds / 60), 'min']
  return language === 'en' ? `${value} ${unit}` : `${value} ${unit === 's' ? '秒' : '分钟'}`
}
