import { expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { someEngineJob } from '#test/support/timeline-events'
import { eventText } from '#tools/inspection/timeline/common/event-text'
import { newEvent, type NewEvent } from '#tools/inspection/timeline/common/timeline-event'
import { filterEvents, type EventFilter } from '#tools/inspection/timeline/filter-events'
import { Timeline } from '#tools/inspection/timeline/timeline'

const sentence = (event: NewEvent) => ownNodeNames.english(eventText(event))
const flush = (nodeId: number, by: NewEvent['by'] = 'cluster') =>
  newEvent('flushed', 1, { by, nodeIds: [nodeId], engineJob: someEngineJob({ kind: 'flush', outputEntries: 12_000 }) })
const compaction = (given: Parameters<typeof someEngineJob>[0] = {}) =>
  newEvent('compacted', 1, { nodeIds: [20_001], engineJob: someEngineJob(given) })
const kill = newEvent('node-killed', 1, { by: 'user', nodeIds: [20_003] })

function listed(events: readonly NewEvent[], filter: EventFilter = {}): readonly string[] {
  const timeline = new Timeline(new AbortController().signal)
  for (const event of events) timeline.add(event)
  timeline.commit()
  return filterEvents(timeline.events, filter, []).map(sentence)
}

it('names the files of a compaction and the versions that it dropped', () => {
  const jobs = [{}, { outputFiles: [], outputEntries: 0 }, { kind: 'move', inputFiles: [1, 2, 3, 4, 5, 6, 7] }] as const
  expect(jobs.map((job) => sentence(compaction(job)))).toEqual([
    'S1 compacted files 18 and 20 of “default” into file 21 (2.00 KiB) in level 6, and dropped 6,001 of 12,000 versions',
    'S1 compacted files 18 and 20 of “default”, wrote no file, and dropped 12,000 of 12,000 versions',
    'S1 moved 7 files of “default” to level 6 without rewriting anything',
  ])
})

it("sums up the flushes and compactions between two other events, except for a user's", () => {
  const events = [flush(20_002), compaction(), flush(20_001), compaction(), kill, flush(20_001), flush(20_001, 'user')]
  expect(listed(events)).toEqual([
    'S1 and S2 flushed 2 memtables',
    'S1 ran 2 compactions',
    'You killed S3',
    'S1 flushed the memtable of “default” to file 21 (2.00 KiB), and dropped no version',
    'At your request, S1 flushed the memtable of “default” to file 21 (2.00 KiB), and dropped no version',
  ])
  expect(listed(events, { nodeId: 20_001, onlyEngineJobs: true })).toHaveLength(5)
})

it('keeps a fault after thousands of flushes', () => {
  const flushes = Array.from({ length: 2_000 }, () => flush(20_001))
  expect(listed([kill, ...flushes])).toEqual(['You killed S3', 'S1 flushed 200 memtables'])
})
