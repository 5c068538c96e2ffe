// The geometry of the diagram, in px: where the cards are, and how the links run between them.
//
// A layout puts the first store at the top and the others in rows below it. There are two: the usual one scrolls in a
// small window, and the fitted one shrinks instead and has at most two rows.
//
// A link is a cubic Bézier curve. Its shape depends on how the two cards are placed: down to another row, straight
// across, or in an arc above or below cards that are too close for a message. A message is drawn at a share of the
// curve, which is limited so that it keeps some distance from the cards. Four or five stores form a ring, whose links
// all cross its free middle, so that none runs behind a card.

export interface Point {
  readonly x: number
  readonly y: number
}

/** The rectangle of a card, with `x` and `y` at its upper left corner, and hints for routing its links. */
export interface Box extends Point {
  readonly width: number
  readonly height: number
  /** Whether a message to the neighbouring card fits above both cards. */
  readonly hasRoomAbove?: boolean
  /** The side on which all links leave, if the card's row is full. */
  readonly linkSide?: 'top' | 'bottom'
  /** The side of the card that faces the middle of the ring, and the x of that middle. Only ring layouts set it. */
  readonly ring?: { readonly side: 'left' | 'right' | 'bottom'; readonly middleX: number }
}

export interface StoreBox extends Box {
  readonly storeId: number
}

export interface DiagramSize {
  readonly width: number
  readonly height: number
}

/** The size of the diagram and the positions of its cards. */
export interface DiagramLayout extends DiagramSize {
  /** The minimum height at which everything fits without scrolling. */
  readonly minHeight: number
  /** The factor by which the whole diagram is scaled. It grows in large windows. */
  readonly scale: number
  readonly storeBoxes: readonly StoreBox[]
  /** The card of the client, which is labelled "You". */
  readonly you: Box
}

/** The sizes of a store's card, in px. */
export const CARD = { small: 236, smallHeight: 134, max: 320, height: 200 }
/** The minimum sizes of a layout with two rows. Gaps are between cards that are side by side. */
const WIDE = { card: 232, margin: 16, gap: 16, wantedGap: 40, top: 24, bottom: 14, height: 424 }
/** The minimum sizes on a phone. Messages between cards that are side by side pass below them. */
const TIGHT = { card: 128, margin: 8, gap: 20, wantedGap: 20, top: 12, bottom: 46, height: 380 }
/** The sizes of a ring layout. Its client card is wider, so that it needs fewer lines. */
const RING_LAYOUT = { ...WIDE, card: 200, wantedGap: 136, top: 10, bottom: 4, you: { y: 40, width: 200 } }
const MIN_LARGE_CARD_WIDTH = 280
/** The height of a diagram from which two rows of large cards leave room for messages. */
const MIN_LARGE_HEIGHT = 560
const MAX_MARGIN = 32
const MAX_GAP = 190
const GAP_Y = 10
const MESSAGE_WIDTH = 170
const MESSAGE_HEIGHT = 44
const CLIENT_CARD = { x: 32, width: 168, height: 90 }
/** The space above the client's card, for the coordinator. */
const SPACE_ABOVE_CLIENT = 48
/** The maximum size of the diagram before scaling. Farther apart, the stores would no longer look connected. */
const MAX_SIZE = { width: 1100, height: 620 }
const MAX_SCALE = 1.4
/** The minimum length of a drawn partition line. A shorter drag counts as a click. */
const MIN_LINE_LENGTH = 40

const clamp = (value: number, min: number, max: number) => Math.min(Math.max(value, min), max)

/**
 * Places the first store at the top and the others in rows below it. In small windows, the diagram is larger than the
 * available space, and scrolls.
 */
export function layOutDiagram(storeIds: readonly number[], availableSize: DiagramSize): DiagramLayout {
  const widthOf = (columns: number, { card, gap, margin } = WIDE) => columns * card + (columns - 1) * gap + 2 * margin
  // A width of 0 means that it is not measured yet.
  const isTight = availableSize.width > 0 && availableSize.width < widthOf(2)
  const isRing = !isTight && (storeIds.length === 4 || storeIds.length === 5)
  const minSizes = isTight ? TIGHT : isRing ? RING_LAYOUT : WIDE
  const columns = storeIds.length > 5 && availableSize.width >= widthOf(3) ? 3 : 2
  const rows = 1 + Math.ceil((storeIds.length - 1) / columns)
  const margins = isRing ? RING_LAYOUT.top + RING_LAYOUT.bottom : WIDE.top + WIDE.bottom
  const minHeight = rows > 2 ? rows * (CARD.smallHeight + GAP_Y) + margins - GAP_Y : minSizes.height
  const scale = clamp(
    Math.min(availableSize.width / MAX_SIZE.width, availableSize.height / Math.max(MAX_SIZE.height, minHeight)),
    1,
    MAX_SCALE,
  )
  const width = clamp(availableSize.width / scale, widthOf(2, isTight ? TIGHT : WIDE), MAX_SIZE.width)
  const height = clamp(availableSize.height / scale, minHeight, Math.max(MAX_SIZE.height, minHeight))

  const totalGap = (columns - 1) * minSizes.wantedGap
  const cardWidth = clamp(
    (width - 2 * minSizes.margin - totalGap) / columns,
    minSizes.card,
    storeIds.length > 3 ? CARD.small : CARD.max,
  )
  const card = {
    width: cardWidth,
    height: cardWidth < MIN_LARGE_CARD_WIDTH || height < MIN_LARGE_HEIGHT ? CARD.smallHeight : CARD.height,
  }
  const rowHeight = rows === 1 ? 0 : (height - minSizes.bottom - card.height - minSizes.top) / (rows - 1)
  const hasRoomAbove = cardWidth >= MIN_LARGE_CARD_WIDTH || (rows === 2 && minSizes === WIDE)
  /** Returns the left edge of a card. The last of three rows is narrower, so that all links remain visible. */
  function xOf(column: number, row: number): number {
    const margin = clamp((width - columns * cardWidth - totalGap) / 2, minSizes.margin, MAX_MARGIN)
    const maxGap = (width - 2 * margin - columns * cardWidth) / (columns - 1)
    const gap = rows === 3 && columns === 2 && row === 2 ? Math.min(maxGap, MAX_GAP) : maxGap
    return (width - columns * cardWidth - (columns - 1) * gap) / 2 + column * (cardWidth + gap)
  }
  const clientBox = {
    ...CLIENT_CARD,
    y: Math.max(SPACE_ABOVE_CLIENT, minSizes.top + (card.height - CLIENT_CARD.height) / 2),
    ...(isTight && { x: minSizes.margin, width: cardWidth }),
    ...(isRing && { ...RING_LAYOUT.you, x: xOf(0, 1) }),
  }
  const facing = (side: 'left' | 'right' | 'bottom') => isRing && { ring: { side, middleX: width / 2 } }
  const storeBoxes = storeIds.map((storeId, index) => {
    const besideYou = clientBox.x + clientBox.width + (isRing ? WIDE.wantedGap : minSizes.gap)
    if (index === 0)
      return { storeId, ...card, x: Math.max((width - cardWidth) / 2, besideYou), y: minSizes.top, ...facing('bottom') }
    const row = Math.ceil(index / columns)
    return {
      storeId,
      ...card,
      x: xOf((index - 1) % columns, row),
      y: minSizes.top + rowHeight * row,
      hasRoomAbove,
      ...facing(index % 2 === 1 ? 'right' : 'left'),
    }
  })
  return { width, height, minHeight, scale, storeBoxes, you: clientBox }
}

/** The minimum sizes of a diagram that shrinks instead of scrolling. Rows are `rowHeight` apart. */
const FITTED = { width: 580, card: 208, narrowCard: 180, margin: 10, rowHeight: 180 }

/**
 * Lays out the diagram so that all of it is visible, however small the space is. When it has to shrink, it uses at most
 * two rows, because a third would make the text too small.
 */
export function layOutFittedDiagram(storeIds: readonly number[], available: DiagramSize): DiagramLayout {
  const usual = layOutDiagram(storeIds, available)
  if (available.width === 0 || (available.width >= FITTED.width && available.height >= usual.minHeight)) return usual
  const { margin } = FITTED
  // The client's card takes the first place of the upper row.
  const columns = Math.max(2, Math.ceil((storeIds.length + 1) / 2))
  const upperRowCount = Math.max(1, storeIds.length - columns)
  const minWidth = Math.max(FITTED.width, columns * (FITTED.narrowCard + margin) + margin)
  const minHeight = CARD.smallHeight + 2 * margin + (storeIds.length > 1 ? FITTED.rowHeight : 0)
  const scale = Math.min(1, available.width / minWidth, available.height / minHeight)
  const width = Math.min(available.width / scale, minWidth + FITTED.card)
  const height = Math.min(available.height / scale, WIDE.height)
  // Two cards in a row take all the width that a message between them leaves.
  const maxCardWidth = columns === 2 ? Math.max(FITTED.card, (width - MAX_GAP) / 2 - margin) : FITTED.card
  const cardWidth = Math.min(maxCardWidth, (width - margin) / columns - margin)
  const card = { width: cardWidth, height: CARD.smallHeight }
  const you = { ...CLIENT_CARD, x: margin, y: SPACE_ABOVE_CLIENT }
  const xOf = (column: number) => margin + (column * (width - 2 * margin - cardWidth)) / (columns - 1)
  const storeBoxes = storeIds.map((storeId, index): StoreBox => {
    const isUpper = index < upperRowCount
    const position = isUpper
      ? { x: columns === 2 ? Math.max(xOf(0.5), you.x + you.width + WIDE.wantedGap) : xOf(index + 1), y: margin }
      : { x: xOf(index - upperRowCount), y: height - margin - card.height }
    return { storeId, ...card, ...position, ...(columns > 2 && { linkSide: isUpper ? 'bottom' : 'top' }) }
  })
  return { width, height, minHeight, scale, storeBoxes, you }
}

/** The distance in px by which badges overhang the upper and lower edge of a card, plus a margin. */
const BADGE_OVERHANG = 13
/** The minimum gap between two rows, which leaves room for a link. */
const MIN_ROW_GAP = 16

/** Returns a layout whose cards include their badges on the top edge, so that arrowheads end outside the badges. */
export function withBadges(layout: DiagramLayout): DiagramLayout {
  const [first, ...otherCards] = layout.storeBoxes
  const secondRowCard = otherCards.find(({ y }) => y !== first?.y)
  const gap = first === undefined || secondRowCard === undefined ? Infinity : secondRowCard.y - first.y - first.height
  const overhang = clamp(gap - MIN_ROW_GAP, 0, BADGE_OVERHANG)
  const storeBoxes = layout.storeBoxes.map((box) => ({ ...box, y: box.y - overhang, height: box.height + overhang }))
  return { ...layout, storeBoxes }
}

/** The curve of a link between two cards. */
export interface LinkShape {
  /** An SVG path from one card to the other. */
  readonly path: string
  /** Returns a point on the curve, from 0 at the first card to 1 at the second. */
  readonly at: (share: number) => Point
}

/** Returns the curve between two cards, in the shape that suits their positions. */
export function linkBetween(from: Box, to: Box): LinkShape {
  if (from.ring !== undefined) return shapeOf(ringCurve(from, to), 0)
  const isInOtherRow = Math.abs(from.y - to.y) > from.height
  const gap = Math.abs(from.x - to.x) - from.width
  const isClose = !isInOtherRow && (gap <= TIGHT.gap || from.linkSide !== undefined)
  const sameRowCurve = gap < MESSAGE_WIDTH && from.hasRoomAbove === true ? arcAbove : horizontalCurve
  const curve = isInOtherRow ? verticalCurve : isClose ? arcAround : sameRowCurve
  const [start, end, firstControl, secondControl] = curve(from, to)
  // Keep a message away from the ends, where it would cover a neighbouring card or a small one.
  const clearanceShare = isInOtherRow
    ? (from.width < WIDE.card ? MESSAGE_HEIGHT / 2 : 0) / Math.abs(end.y - start.y)
    : MESSAGE_WIDTH / 2 / Math.abs(end.x - start.x)
  const minShare = Math.min(isClose || curve === arcAbove ? 0.3 : 0.5, clearanceShare)
  return shapeOf([start, end, firstControl, secondControl], minShare)
}

/** Turns a Bézier curve into a link shape. `minShare` is the minimum share of the curve between a message and either end. */
function shapeOf([start, end, firstControl, secondControl]: Curve, minShare: number): LinkShape {
  const at = (requestedShare: number): Point => {
    const share = clamp(requestedShare, minShare, 1 - minShare)
    const rest = 1 - share
    const bezier = (a: number, b: number, c: number, d: number) =>
      rest ** 3 * a + 3 * rest ** 2 * share * b + 3 * rest * share ** 2 * c + share ** 3 * d
    return {
      x: bezier(start.x, firstControl.x, secondControl.x, end.x),
      y: bezier(start.y, firstControl.y, secondControl.y, end.y),
    }
  }
  const formatPoint = ({ x, y }: Point) => `${x.toFixed(1)} ${y.toFixed(1)}`
  return {
    path: `M${formatPoint(start)}C${formatPoint(firstControl)} ${formatPoint(secondControl)} ${formatPoint(end)}`,
    at,
  }
}

type Curve = readonly [start: Point, end: Point, firstTurn: Point, secondTurn: Point]

function verticalCurve(from: Box, to: Box): Curve {
  const isDown = from.y < to.y
  const [upper, lower] = isDown ? [from, to] : [to, from]
  // A link to a card on the left starts left of the upper card's centre, and vice versa.
  const startShare = lower.x < upper.x ? 0.3 : 0.7
  const start = { x: upper.x + upper.width * startShare, y: upper.y + upper.height }
  const end = { x: lower.x + lower.width / 2, y: lower.y }
  const bend = (end.y - start.y) * 0.5
  const curve: Curve = [start, end, { x: start.x, y: start.y + bend }, { x: end.x, y: end.y - bend }]
  return isDown ? curve : [curve[1], curve[0], curve[3], curve[2]]
}

/** Returns the point at which a link leaves a card of a ring, and the control point towards which it heads. */
function ringPort(card: Box, otherCard: Box): readonly [port: Point, turn: Point] {
  const { side, middleX = 0 } = card.ring ?? {}
  const rowsApart = (otherCard.y - card.y) / card.height
  if (side === 'bottom') {
    const sideOffset = (otherCard.ring?.side === 'right' ? -1 : 1) * (rowsApart > 2 ? 10 : 30)
    const port = { x: Math.max(middleX, card.x + 40) + sideOffset, y: card.y + card.height }
    return [port, { x: port.x, y: (port.y + otherCard.y + 40) / 2 }]
  }
  const isSameSide = otherCard.ring?.side === side
  const aside = Math.sign(rowsApart) * (isSameSide ? 46 : otherCard.ring?.side === 'bottom' ? 30 : 15)
  const port = { x: side === 'right' ? card.x + card.width : card.x, y: card.y + card.height / 2 + aside }
  return [port, { x: middleX + (side === 'right' ? -1 : 1) * (isSameSide ? 24 : 16), y: port.y }]
}

function ringCurve(from: Box, to: Box): Curve {
  const [start, firstControl] = ringPort(from, to)
  const [end, secondControl] = ringPort(to, from)
  return [start, end, firstControl, secondControl]
}

/**
 * Returns the route from the client's card to a card of a ring that is neither beside nor right below it. The route
 * passes between the first two rows, and ends with `curve`.
 */
function routeIntoRing({ you, storeBoxes: [topCard, below] }: DiagramLayout, card: Box) {
  if (card.ring === undefined || topCard === undefined || below === undefined) return undefined
  if (card.y === topCard.y || (card.x === below.x && card.y === below.y)) return undefined
  const y = (topCard.y + topCard.height + below.y) / 2
  const x = you.x + you.width - 40
  const { side, middleX } = card.ring
  const end = {
    x: side === 'right' ? card.x + card.width : card.x,
    y: card.y + (card.y === below.y ? 16 : card.height - 30),
  }
  const curve: Curve = [{ x: below.x + below.width, y }, end, { x: middleX, y }, { x: middleX, y: end.y }]
  return { start: `${x} ${you.y + you.height}`, bend: `${x} ${y}`, level: `${x + 16} ${y}`, curve }
}

function horizontalCurve(from: Box, to: Box): Curve {
  const isRight = from.x < to.x
  const y = (from.y + to.y) / 2 + from.height / 2
  const start = { x: isRight ? from.x + from.width : from.x, y }
  const end = { x: isRight ? to.x : to.x + to.width, y }
  return [start, end, { x: start.x + (end.x - start.x) / 3, y }, { x: start.x + ((end.x - start.x) * 2) / 3, y }]
}

function arcAbove(from: Box, to: Box): Curve {
  const startShare = from.x < to.x ? 0.75 : 0.25
  const start = { x: from.x + from.width * startShare, y: from.y }
  const end = { x: to.x + to.width * (1 - startShare), y: to.y }
  const y = from.y - 32
  return [start, end, { x: start.x, y }, { x: end.x, y }]
}

/** Returns an arc below two cards, or above them if their links leave at the top. */
function arcAround(from: Box, to: Box): Curve {
  const isUp = from.linkSide === 'top'
  const y = isUp ? from.y : from.y + from.height
  const [start, end] = [from, to].map(({ x, width }) => ({ x: x + width / 2, y })) as [Point, Point]
  const bend = isUp ? -32 : 32
  return [start, end, { x: start.x, y: y + bend }, { x: end.x, y: y + bend }]
}

/** Returns the SVG path from the client's card to a store. */
export function pathFromClient(layout: DiagramLayout, card: Box): string {
  const way = routeIntoRing(layout, card)
  if (way !== undefined) return `M${way.start}Q${way.bend} ${way.level}L${shapeOf(way.curve, 0).path.slice(1)}`
  const { you } = layout
  const { x, y, width, height, linkSide } = card
  const right = you.x + you.width
  // Another card is in between, so pass below it.
  if (linkSide === 'bottom' && x > right + width) {
    const from = right - 22
    const to = x + width * 0.12
    const bottom = y + height
    return `M${from} ${you.y + you.height}C${from} ${bottom + 44} ${to} ${bottom + 44} ${to} ${bottom}`
  }
  if (x > right && y < you.y) return `M${right} ${y + height / 2}H${x - 4}`
  const end = { x: x + width * 0.25, y }
  const start =
    x < right ? { x: you.x + you.width / 2, y: you.y + you.height } : { x: right, y: you.y + you.height * 0.6 }
  return `M${start.x} ${start.y}C${start.x} ${(start.y + y) / 2} ${end.x} ${(start.y + y) / 2} ${end.x} ${end.y}`
}

/** The diagram height from which a response takes a wide arc. In a lower diagram, it would overlap the link to a follower. */
const MIN_HEIGHT_FOR_ARC = 490

/**
 * Returns the path from a store back to the client's card. Each label stays near its store, so that several responses
 * do not overlap.
 */
export function pathToClient(layout: DiagramLayout, card: Box): LinkShape & { readonly labelShare: number } {
  const route = routeIntoRing(layout, card)
  if (route !== undefined) {
    const [start, end, firstControl, secondControl] = route.curve
    const { path, at } = shapeOf([end, start, secondControl, firstControl], 0)
    return { path: `${path}L${route.level}Q${route.bend} ${route.start}`, at, labelShare: 0.5 }
  }
  const { you, height: diagramHeight } = layout
  const { x, y, width, height, ring } = card
  if (ring?.side === 'bottom') return { ...shapeOf(horizontalCurve(card, { ...you, y }), 0), labelShare: 0.5 }
  const bottom = you.y + you.height
  const arcBetween = (start: Point, end: Point, controlY: number, labelShare: number) => ({
    ...shapeOf([start, end, { x: start.x, y: controlY }, { x: end.x, y: controlY }], 0),
    labelShare,
  })
  if (y < you.y) {
    const isLarge = width >= MIN_LARGE_CARD_WIDTH && diagramHeight >= MIN_HEIGHT_FOR_ARC
    const controlY = Math.max(y + height, bottom) + (isLarge ? 60 : 34)
    const end = { x: you.x + (isLarge ? you.width / 2 : you.width - 22), y: bottom }
    return arcBetween({ x: x + width * 0.12, y: y + height }, end, controlY, 0.5)
  }
  const isBelow = x < you.x + you.width
  const start = { x: x + width * (isBelow || width >= WIDE.card ? 0.3 : 0.7), y }
  return arcBetween(start, { x: you.x + you.width * (isBelow ? 0.3 : 0.55), y: bottom }, (y + bottom) / 2, 0.25)
}

/** Returns the stores on one side of a drawn line. The result is empty if the line is too short or separates no stores. */
export function storesOnOneSide(places: readonly StoreBox[], [from, to]: readonly [Point, Point]): readonly number[] {
  if (Math.hypot(to.x - from.x, to.y - from.y) < MIN_LINE_LENGTH) return []
  const cardsOnSide = places.filter(({ x, y, width, height }) => {
    const centre = { x: x + width / 2, y: y + height / 2 }
    return (to.x - from.x) * (centre.y - from.y) - (to.y - from.y) * (centre.x - from.x) > 0
  })
  return cardsOnSide.length === places.length ? [] : cardsOnSide.map(({ storeId }) => storeId)
}
