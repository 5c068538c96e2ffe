import { unknownOutput } from '../model'

/** Whether the model's answer explains the recorded one. It always explains an unknown answer. */
export function explains<Answer extends string | number | boolean | null>(
  recorded: Answer | typeof unknownOutput,
  right: Answer,
): boolean {
  return recorded === unknownOutput || recorded === right
}

export function describeAnswer(answer: string | number | boolean | null | typeof unknownOutput): string {
  if (answer === unknownOutput) return 'unknown'
  if (typeof answer === 'boolean') return answer ? 'done' : 'not equal'
  return describeValue(answer)
}

/** Formats a value for display. Null means that there is none. */
export function describeValue(value: string | number | null): string {
  return value === null ? 'nothing' : JSON.stringify(value)
}
