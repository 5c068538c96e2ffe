import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { EvidenceReader } from '#tools/inspection/diagnosis/evidence-reader'
import { verdictOf } from '#tools/inspection/diagnosis/verdict'

/** Reads overviews with their verdicts as the window does, but never starts a comparison. */
export class QuickOverviews {
  readonly evidence: EvidenceReader
  readonly lastHour: EvidenceReader['lastHour']

  constructor(reader: ClusterReader) {
    this.evidence = new EvidenceReader(reader)
    this.lastHour = this.evidence.lastHour
  }

  async read() {
    const reading = await this.evidence.read()
    return { ...reading.overview, verdict: verdictOf(reading, reading.overview.takenAtMs) }
  }
}
