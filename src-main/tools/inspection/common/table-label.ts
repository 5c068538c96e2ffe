interface LabelledTable {
  readonly name: string
  readonly schema?: string | undefined
  readonly tenant?: string | undefined
}

/** Returns the name of a table where its schema is not shown: `ORDERS`, or `acme/SHOP.ORDERS` for a table of another tenant. */
export const tableLabel = ({ name, schema = '', tenant }: LabelledTable): string =>
  tenant === undefined ? name : `${schema}.${name}`
