import { bytesToHex } from '#base/bytes/hex'
import { shellQuote } from '#base/strings/shell-words'
import { formatStoreKey, MAX_SHOWN_KEY_BYTES } from '#database/model/keys/store-key'
import type {
  CommandParameter,
  KeyParameter,
  ListParameter,
  NodeParameter,
  Sentences,
  TextValue,
  TimeParameter,
} from '../text'

/** A string is one word, and is quoted for the shell. Bytes are a key in hex. An array is several words. */
type CommandArgument = string | number | Uint8Array | NodeParameter | KeyParameter | readonly string[]

/** Creates the typed parameters of texts. They are methods of `text`, because many variables have their names. */
export const typedParameters = {
  /** One or more nodes, by id or address. The reader sees `S1 and S2`, or `stores 20001 and 20002`. */
  node: (nodes: number | string | ReadonlyArray<number | string>): NodeParameter => ({
    nodes: typeof nodes === 'object' ? nodes : [nodes],
  }),

  /** A key of the store, or the words that already stand for one. The reader sees `people/ada`, `r/1002/ada` or `KEY`. */
  key: (key: Uint8Array | string): KeyParameter =>
    typeof key === 'string'
      ? { key }
      : // One more byte shows that the key is longer.
        { key: formatStoreKey(key), hex: bytesToHex(key.subarray(0, MAX_SHOWN_KEY_BYTES + 1)) },

  /** A wall time, which the page shows in the user's time zone. */
  time: (timeMs: number): TimeParameter => ({ timeMs }),

  /** Several items, such as the names of tables. */
  list: (list: readonly TextValue[]): ListParameter => ({ list }),

  /** A tag for an English sentence of the command line that has typed parameters, or quotes an error's `fullText`. */
  inline: (literals: TemplateStringsArray, ...values: readonly TextValue[]): Sentences => [
    { parts: literals.flatMap((literal, index) => [literal, values[index] ?? '']) },
  ],

  /** A tag for a command line, as in text.command`dingo-sandbox store remove ${text.node(id)}`. */
  command: (literals: TemplateStringsArray, ...args: readonly CommandArgument[]): CommandParameter => ({
    command: literals
      .flatMap((literal, index) => [literal, commandPart(args[index] ?? [])])
      .filter((part) => part !== ''),
  }),
}

function commandPart(argument: CommandArgument): TextValue {
  if (argument instanceof Uint8Array) return { key: bytesToHex(argument) }
  if (typeof argument === 'string') return shellQuote(argument)
  return typeof argument === 'object' && 'length' in argument ? argument.map(shellQuote).join(' ') : argument
}
