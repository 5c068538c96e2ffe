import { labelBoxOf, labelsOverlap } from '../../ui/label-box'
import type { LabelBox } from '../../ui/label-box'
import type { LinkShape, Point } from './stage-layout'

/** A message, and how far it has come on its link. */
interface WantedMessage {
  readonly text: string
  readonly share: number
  readonly link: LinkShape
}

/** The sizes of `StageMessage` in px. Outlines may touch. */
const LABEL = { besideText: 34, height: 27, wrappedWidth: 122 }
const ICON = { width: 24, height: 24 }
/** The shares to which a message may move. At the ends of its link, it would cover a card. */
const SHARES = Array.from({ length: 17 }, (_none, step) => 0.1 + step / 20)

/** Whether long texts of messages wrap on a stage of this width in px. At first, the width is 0, which means unknown. */
export const wrapsMessages = (stageWidth: number): boolean => stageWidth > 0 && stageWidth <= 440

function boxOf(text: string, at: Point, stageWidth: number): LabelBox {
  if (text === '') return { ...at, ...ICON }
  const most = wrapsMessages(stageWidth) ? LABEL.wrappedWidth : Infinity
  return { ...at, width: Math.min(most, labelBoxOf(text, at).width + LABEL.besideText), height: LABEL.height }
}

/**
 * Moves each message along its link to the nearest place where it covers no other one. If its text fits nowhere,
 * only its icon is shown.
 */
export function placeMessages<Message extends WantedMessage>(messages: readonly Message[], stageWidth: number) {
  const placeOf = (message: Message, text: string, share: number) => {
    const at = message.link.at(share)
    return { message, text, share, at, box: boxOf(text, at, stageWidth) }
  }
  const placed: Array<ReturnType<typeof placeOf>> = []
  const freePlace = (message: Message, text: string) =>
    [message.share, ...SHARES]
      .sort((one, other) => Math.abs(one - message.share) - Math.abs(other - message.share))
      .map((share) => placeOf(message, text, share))
      .find(({ box }) => placed.every((other) => other.message === message || !labelsOverlap(box, other.box)))

  // The icons come first, so that the texts of some messages leave room for all others.
  for (const message of messages) placed.push(freePlace(message, '') ?? placeOf(message, '', message.share))
  for (const [rank, icon] of placed.entries()) placed[rank] = freePlace(icon.message, icon.message.text) ?? icon
  return placed
}
