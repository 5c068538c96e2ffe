// An option is declared once, in a table. Parsing, the type of its value, help, completion and the reference of commands
// all follow from that. `--help` loads this file, so it imports nothing.

/** The declaration of an option. It is a flag unless it has a placeholder or choices. */
export interface OptionDeclaration {
  /** The word for the option's value in the help, such as `FILE`. By default, it lists the choices. */
  readonly placeholder?: string
  /** The only values that it accepts. */
  readonly choices?: readonly string[]
  /** The errors for values that users expect among the choices. */
  readonly refusals?: Readonly<Record<string, string>>
  /** Makes its value a whole number between these limits, which are included. */
  readonly range?: readonly [min: number, max: number]
  /** The values that Tab offers, if others are valid, too. */
  readonly suggestions?: readonly string[]
  readonly repeatable?: true
  /** Whether its FILE may be `-`, for standard input or output. Otherwise, a dash is refused. */
  readonly acceptsDash?: true
  readonly help: string
}

/** Options by their names, without the dashes, in the order of the help. */
export type OptionTable = Readonly<Record<string, OptionDeclaration>>

type ValueOf<Declaration> = Declaration extends { choices: ReadonlyArray<infer Choice> }
  ? Choice
  : Declaration extends { range: object }
    ? number
    : string

/** The parsed values of a table's options. An option that was not given is false, empty or undefined. */
export type OptionValues<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends { repeatable: true }
    ? ReadonlyArray<ValueOf<Table[Name]>>
    : Table[Name] extends { placeholder: string } | { choices: object }
      ? ValueOf<Table[Name]> | undefined
      : boolean
}

/** An option with its name, for code that handles the options of any command. */
export interface Option extends OptionDeclaration {
  readonly name: string
}

/** Lists the options of a table. In the list, exactly those that take a value have a placeholder. */
export const listOptions = (table: OptionTable): readonly Option[] =>
  Object.entries(table).map(([name, declaration]) => ({
    name,
    ...(declaration.choices && { placeholder: declaration.choices.join('|') }),
    ...declaration,
  }))

/** Returns a table without some of its options. */
export const omitOptions = <Table extends OptionTable, Name extends keyof Table>(
  table: Table,
  ...names: readonly Name[]
) => Object.fromEntries(Object.entries(table).filter(([name]) => !names.includes(name as Name))) as Omit<Table, Name>

/** The upper limit of a number that has no limit of its own. */
export const MAX_INTEGER = Number.MAX_SAFE_INTEGER
