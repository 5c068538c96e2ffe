// The rows of a seed, and the texts that the program must print for them. This file does not use the program's writers,
// so that a defect in both directions cannot hide.
import { SeededRandom } from '#base/env'

export const columns = {
  id: 'BIGINT',
  name: 'VARCHAR',
  city: 'VARCHAR',
  age: 'INTEGER',
  balance: 'DOUBLE',
  note: 'VARCHAR',
} as const

export interface Person {
  readonly id: bigint
  readonly name: string
  readonly city: string
  readonly age: number | null
  readonly balance: number
  readonly note: string
}

/** Only one row has this city. It ends the first twentieth of the table: among a million rows, it is row 50,000. */
export const RARE_CITY = 'Ulm'
const CITIES = ['Bonn', 'Lisbon', 'Nairobi', 'Oslo', 'Quito', 'San Francisco', 'Toronto', '北京']
const NOTES = [
  'She said "not today", and left the meeting',
  'A plain note that needs no quotes at all',
  '订单已经发货，预计三天内送达',
  'Paid in full, and sent on the same day',
]

/** Returns rows of about 90 bytes in CSV, in the order of their keys. */
export function drawPeople(seed: number, count: number): Person[] {
  const random = new SeededRandom(seed)
  const word = () => random.uint32().toString(16).padStart(8, '0')
  return Array.from({ length: count }, (_, index) => ({
    id: BigInt(index + 1),
    name: `customer-${word()}`,
    city: index + 1 === Math.ceil(count / 20) ? RARE_CITY : random.pick(CITIES),
    age: random.chance(0.1) ? null : random.integer(18, 90),
    balance: random.integer(0, 9_999_999) / 100,
    note: `${random.pick(NOTES)} #${word().slice(4)}`,
  }))
}

export type Cell = Person[keyof Person]

export const cellsOf = ({ id, name, city, age, balance, note }: Person): Cell[] => [id, name, city, age, balance, note]

function csvField(cell: Cell): string {
  const text = String(cell ?? '')
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

export const csvLine = (person: Person): string => cellsOf(person).map(csvField).join()

/** Returns the file that `table export` writes. */
export const csvOf = (people: readonly Person[]): string =>
  [Object.keys(columns).join(), ...people.map(csvLine), ''].join('\r\n')

const listLine = (person: Person) =>
  cellsOf(person)
    .map((cell) => String(cell ?? 'NULL'))
    .join('\t')

/** Returns the text that `scan` prints. */
export const listOf = (people: readonly Person[]): string =>
  [Object.keys(columns).join('\t'), ...people.map(listLine), ''].join('\n')

/** Returns the row as `put` takes it. */
export const jsonOf = (person: Person): string => JSON.stringify({ ...person, id: String(person.id) })

const BATCH_ROWS = 1_000

/** Writes the rows in batches of 1,000, with up to `inFlight` batches at a time. */
export async function inBatches(
  people: readonly Person[],
  inFlight: number,
  write: (batch: readonly Person[]) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const writeNext = async () => {
    while (next < people.length) await write(people.slice(next, (next += BATCH_ROWS)))
  }
  await Promise.all(Array.from({ length: inFlight }, writeNext))
}
