import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { EvidenceReader } from '#tools/inspection/diagnosis/evidence-reader'
import { verdictOf } from '#tools/inspection/diagnosis/verdict'
import type { PollRecorder } from '#tools/inspection/timeline/poll-recorder'

/** Reads overviews with their verdicts as the window does, but never starts a comparison. */
export class QuickOverviews {
  readonly evidence: EvidenceReader

  constructor(reader: ClusterReader, polls?: PollRecorder) {
    this.evidence = new EvidenceReader(reader, polls)
  }

  async read() {
    const reading = await this.evidence.read()
    return { ...reading.overview, verdict: verdictOf(reading, reading.overview.takenAtMs) }
  }
}
