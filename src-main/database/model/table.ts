/** A namespace for tables (`Schema` in DingoDB's meta.proto). */
export interface Schema {
  readonly id: number
  readonly name: string
  readonly tenantId: number
}

/** A table of the coordinators' catalogue. Each of its regions has its id as `tableId`. */
export interface Table {
  readonly id: number
  /** Unique within its schema. */
  readonly name: string
  readonly schemaId: number
  readonly tenantId: number
  /** Wall time. */
  readonly createdAtMs: number
  /** Wall time; 0 while the table exists. */
  readonly deletedAtMs: number
}
