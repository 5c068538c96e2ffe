// Places the bars of requests on the time bar, and labels those that have room.
//
// Bars come first: those out of view are dropped, and so are plain ones that the previous bar of their row nearly
// covers. For the labels, each row has an array that says which bar or label owns each px. Marked bars are labelled
// first, and may cover others. Plain bars then get a label only if it fits inside or right after them. Last, the label
// of each band of faults takes the first free place within the band.

import type { TextValue } from '#locales/text'
import { labelWidth, type TimeAxis } from '../time-axis'
import type { FaultBand, RequestBar, RequestChart } from './request-chart'

// All lengths are in px.
const MIN_WIDTH = 4
const MIN_MARKED_WIDTH = 8
const GAP = 3
const PADDING = 8
/** The width of the shortest label. With less room, there is no need to translate the text. */
const MIN_LABEL_WIDTH = 40
/** The maximum distance at which a click still selects a bar. */
const HIT_TOLERANCE = 10

/** A horizontal span on the time bar, in px. */
export interface PlacedSpan {
  readonly left: number
  readonly width: number
}

export interface PlacedBar extends PlacedSpan {
  readonly bar: RequestBar
}

export interface PlacedLabel extends PlacedSpan {
  readonly row: number
  readonly text: string
  /** The labelled bar, or undefined if the label belongs to a fault band. */
  readonly bar: RequestBar | undefined
  /** Whether the label is to the left of its bar. */
  readonly isBefore: boolean
}

/** The layout of the visible bars, fault bands and labels. */
export interface PlacedRequests {
  /** The bars in drawing order: later ones cover earlier ones. */
  readonly bars: readonly PlacedBar[]
  readonly bands: ReadonlyArray<PlacedSpan & { readonly band: FaultBand }>
  readonly labels: readonly PlacedLabel[]
}

type Translate = (message: TextValue) => string

/** Formats the distinct faults of the bands as one line. */
export const formatFaults = (bands: readonly FaultBand[], translate: Translate): string =>
  [...new Set(bands.flatMap(({ faults }) => faults.map(translate)))].join(' · ')

/**
 * Lays out the bars and bands in view, omitting bars that others cover. Marked bars always get a label, but without
 * `translate` there are no labels at all.
 */
export function placeRequests(chart: RequestChart, axis: TimeAxis, translate: Translate | undefined): PlacedRequests {
  const spanOf = ({ from, to }: RequestBar | FaultBand, minWidth: number): PlacedSpan | undefined => {
    const left = Math.round(axis.x(from))
    const right = Math.round(axis.x(to))
    if (right < 0 || left > axis.width) return undefined
    // A bar that continues out of view must not appear to end at the edge.
    const start = Math.max(-PADDING, left)
    return { left: start, width: Math.max(minWidth, Math.min(axis.width + PADDING, right) - start) }
  }
  const plainBars: PlacedBar[] = []
  const markedBars: PlacedBar[] = []
  const lastBarByRow: PlacedBar[] = []
  for (const bar of chart.bars) {
    const span = spanOf(bar, bar.mark === undefined ? MIN_WIDTH : MIN_MARKED_WIDTH)
    if (span === undefined) continue
    const last = lastBarByRow[bar.row]
    const isCovered = last !== undefined && span.left < last.left + MIN_WIDTH && endOf(span) < endOf(last) + MIN_WIDTH
    if (bar.mark !== undefined) markedBars.push({ ...span, bar })
    else if (!isCovered) plainBars.push((lastBarByRow[bar.row] = { ...span, bar }))
  }
  const bands = chart.bands.flatMap((band) => {
    const span = spanOf(band, 2)
    return span === undefined ? [] : { ...span, band }
  })
  const span = { bars: [...plainBars, ...markedBars], bands }
  return { ...span, labels: translate === undefined ? [] : new LabelLayout(span, chart, axis, translate).labels }
}

/** Estimates the width of a request label, whose font is smaller than the rest of the time bar's. */
const widthOf = (text: string): number => Math.ceil(0.92 * labelWidth(text)) + PADDING
const endOf = ({ left, width }: PlacedSpan): number => left + width

/** Returns the bar whose label is at a point, or else the nearest bar within {@link HIT_TOLERANCE}. */
export function barAt({ bars, labels }: PlacedRequests, row: number, x: number): RequestBar | undefined {
  const distance = (span: PlacedSpan) => Math.max(0, span.left - x, x - endOf(span))
  const labelledBar = labels.find((label) => label.row === row && distance(label) === 0)?.bar
  if (labelledBar !== undefined) return labelledBar
  const nearbyBars = bars.filter((candidate) => candidate.bar.row === row && distance(candidate) <= HIT_TOLERANCE)
  return nearbyBars.reverse().sort((one, other) => distance(one) - distance(other))[0]?.bar
}

class LabelLayout {
  readonly labels: PlacedLabel[] = []
  /** The topmost bar or label at each px of each row. */
  readonly #ownerByPixel: ReadonlyArray<Array<PlacedBar | PlacedLabel | undefined>>
  readonly #width: number
  readonly #translate: Translate

  constructor(
    { bars, bands }: Omit<PlacedRequests, 'labels'>,
    chart: RequestChart,
    axis: TimeAxis,
    translate: Translate,
  ) {
    this.#width = Math.floor(axis.width)
    this.#translate = translate
    this.#ownerByPixel = chart.rows.map(() => Array.from({ length: this.#width }, () => undefined))
    for (const span of bars) this.#occupy(span.bar.row, span)
    for (const span of bars) if (span.bar.mark !== undefined) this.#labelMarked(span)
    for (const span of bars) if (span.bar.mark === undefined) this.#labelPlain(span)
    for (const span of bands) this.#labelBand(span)
  }

  /** Labels a marked bar, covering other bars if there is no free space. */
  #labelMarked(span: PlacedBar): void {
    const { bar } = span
    const text = bar.label ?? this.#translate(bar.text())
    const width = Math.min(this.#width, widthOf(text))
    const insideLeft = Math.max(0, span.left) + GAP
    const sideLefts = [endOf(span) + GAP, span.left - GAP - width]
    const places = insideLeft + width <= endOf(span) ? [insideLeft, ...sideLefts] : sideLefts
    const left =
      places.find((each) => this.#isFree(bar.row, each, width, (owner) => owner === undefined || owner === span)) ??
      places.find((candidate) => this.#isFree(bar.row, candidate, width, () => true)) ??
      Math.min(insideLeft, this.#width - width)
    this.#addLabel({ row: bar.row, left, width, text, bar, isBefore: left < span.left })
  }

  #labelPlain(placedBar: PlacedBar): void {
    const { bar } = placedBar
    const insideLeft = Math.max(0, placedBar.left)
    const barEnd = endOf(placedBar)
    const findFreeLeft = (width: number) =>
      [insideLeft, barEnd].find((left) =>
        this.#isFree(bar.row, left, width, (owner) => owner === (left === barEnd ? undefined : placedBar)),
      )
    if (findFreeLeft(MIN_LABEL_WIDTH) === undefined) return
    const text = bar.label ?? this.#translate(bar.text())
    const width = widthOf(text)
    const left = findFreeLeft(width)
    if (left !== undefined) this.#addLabel({ row: bar.row, left, width, text, bar, isBefore: false })
  }

  #labelBand(placedBand: PlacedRequests['bands'][number]): void {
    if (placedBand.width < MIN_LABEL_WIDTH) return
    const text = formatFaults([placedBand.band], this.#translate)
    const width = widthOf(text)
    for (const row of this.#ownerByPixel.keys()) {
      for (let left = Math.max(0, placedBand.left); left + width <= endOf(placedBand); left += PADDING) {
        if (!this.#isFree(row, left, width, (owner) => owner === undefined)) continue
        this.#addLabel({ row, left, width, text, bar: undefined, isBefore: false })
        return
      }
    }
  }

  #isFree(row: number, left: number, width: number, mayCover: (owner: PlacedBar | PlacedLabel | undefined) => boolean) {
    return (
      left >= 0 &&
      left + width <= this.#width &&
      this.#ownerByPixel[row]?.slice(left, left + width).every(mayCover) === true
    )
  }

  #addLabel(label: PlacedLabel): void {
    this.labels.push(label)
    this.#occupy(label.row, label)
  }

  #occupy(row: number, owner: PlacedBar | PlacedLabel): void {
    this.#ownerByPixel[row]?.fill(owner, Math.max(0, owner.left), Math.max(0, endOf(owner)))
  }
}
