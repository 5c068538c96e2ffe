import type { Text, TextId } from '#locales/text'

const caseOfCause = {
  'causes.client.routed.again': 'retry',
  'causes.client.failed': 'failure',
  'causes.client.unknown': 'no-answer',
  'causes.service.respondError': 'error-response',
  'causes.engine.added': 'added-engine',
  'causes.engine.newReader.only-replica': 'only-replica',
  'causes.engine.newReader.leader': 'unproved',
  'causes.engine.newReader.local': 'unproved',
  'causes.engine.getTransactional': 'transactional',
  'causes.engine.rawWriteAlone': 'only-replica',
  'causes.engine.rawWriteRegions': 'records',
  'causes.raft.commitEarlier': 'earlier-term',
  'causes.raft.message': 'untraced',
  'causes.raft.sendSnapshot': 'snapshot',
  'causes.raft.receiveSnapshot': 'snapshot',
  'causes.raft.askToLead': 'hand-over',
  'causes.raft.campaign': 'hand-over',
  'causes.region.cancelMerge': 'cancelled',
  'causes.coordinator.giveUpJob': 'cancelled',
} as const satisfies Readonly<Partial<Record<TextId, string>>>

/** The way in which a stage differs from its usual work. For example, `raft.send` can send a snapshot instead of entries. */
export type StageCase = (typeof caseOfCause)[keyof typeof caseOfCause] | 'usual'

/** Returns the case of a stage. Use it instead of comparing the ids of the texts that explain stages. */
export const caseOf = (stage: { readonly cause?: Pick<Text, 'id'> } | undefined): StageCase =>
  caseOfCause[stage?.cause?.id as keyof typeof caseOfCause] ?? 'usual'
