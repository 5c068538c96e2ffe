import { cloneFnJSON } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import {
  checkTable,
  columnsOf,
  DEFAULT_SCHEMA,
  keyColumnsOf,
  MAX_PARTITIONS,
  type TableDescription,
  type TableProblem,
} from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import { MAX_VECTOR_DIMENSION } from '#database/model/vector-index'
import type { Messages } from '#renderer/locales/messages'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { protectStoredInput } from '#renderer/ui/fields/unsaved-input'
import type { RegionKeys } from '#tools/inspection/regions/region-keys'
import type { TableJob } from '#tools/inspection/tables/tables'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'

/** A column in the form for a new table. */
export interface DraftColumn {
  /** The id of the form's row, which stays the same when columns are reordered. */
  readonly rowId: number
  name: string
  sqlType: string
  nullable: boolean
  isKey: boolean
}

/** The form for a new table. It keeps the fields of all kinds and partitionings, so that switching loses nothing. */
export interface TableForm {
  kind: 'keyValue' | 'sql' | 'vectors'
  name: string
  /** The way in which keys are assigned to regions. Vector tables always use ranges. */
  partitioning: 'hash' | 'range'
  /** The number of hash partitions. */
  count: number
  /** The boundaries between the regions, in any order: keys, values of the first key column, or vector ids. */
  splitKeys: string[]
  /** The storage engine of the table. Vector tables always use Raft. */
  engine: string
  /** Whether `engine` is an added Engine with replicas. */
  isEngineReplicated?: boolean
  schema: string
  /** The number of replicas. It is undefined for the default, and counts only with Raft. */
  replicas: number | undefined
  /** Whether transactions write the rows. It does not apply to vector tables. */
  isTransactional: boolean
  columns: DraftColumn[]
  /** The number of components of each vector. This field and the next two apply only to vector tables. */
  dimension: number | undefined
  metric: 'l2' | 'inner-product' | 'cosine'
}

let lastRowId = 0
const nextRowId = () => (lastRowId += 1)

export function newColumn(name = '', sqlType = 'VARCHAR', isKey = false): DraftColumn {
  return { rowId: nextRowId(), name, sqlType, nullable: !isKey, isKey }
}

/** Returns the form of a table with keys and values in one region. Only its name is missing. */
export function emptyTableForm(): TableForm {
  return {
    kind: 'keyValue',
    name: '',
    partitioning: 'range',
    count: 3,
    splitKeys: [],
    engine: 'raft',
    schema: DEFAULT_SCHEMA,
    replicas: undefined,
    isTransactional: false,
    columns: [newColumn('id', 'BIGINT', true), newColumn('name', 'VARCHAR')],
    dimension: 3,
    metric: 'l2',
  }
}

/** Returns the engine that the table will use. */
export const engineOfForm = ({ kind, engine }: TableForm): string => (kind === 'vectors' ? 'raft' : engine)

/** Returns whether Raft will replicate the table. */
export const isReplicated = (form: TableForm): boolean =>
  engineOfForm(form) === 'raft' || form.isEngineReplicated === true

/** Returns whether the hash of a key will choose its region. */
export const isHashPartitioned = ({ kind, partitioning }: TableForm): boolean =>
  partitioning === 'hash' && kind !== 'vectors'

/** Converts the form to a table description. Invalid split keys are left out; {@link formProblems} reports them. */
export function toTableDescription(form: TableForm): TableDescription {
  const engine = engineOfForm(form)
  const replicas = isReplicated(form) && form.replicas !== undefined ? zeroIfNaN(form.replicas) : undefined
  return {
    ...baseDescriptionOf(form),
    schema: form.schema,
    engine,
    replicas,
    partitions: isHashPartitioned(form)
      ? zeroIfNaN(form.count)
      : { boundaries: boundariesOf(form).map(({ bytes }) => bytes) },
    ...(form.isTransactional && form.kind !== 'vectors' && { namespace: 'x' }),
  }
}

function baseDescriptionOf({ kind, name, columns }: TableForm): TableDescription {
  if (kind !== 'sql') return { name }
  return {
    name,
    columns: columns.map((column) => ({ name: column.name, sqlType: column.sqlType, nullable: column.nullable })),
    keyColumns: columns.filter(({ isKey }) => isKey).map((column) => column.name),
  }
}

function vectorTableOf(form: TableForm) {
  const { name, schema, replicas } = toTableDescription(form)
  const boundaries = boundariesOf(form).map(({ text }) => parseVectorId(text))
  return {
    name,
    schema,
    replicas,
    boundaries,
    dimension: form.dimension ?? 0,
    metric: form.metric,
  }
}

/** Returns the valid split keys in row order, without duplicates such as `7` and `07` for a number. */
function boundariesOf(form: TableForm): ReadonlyArray<{ readonly text: string; readonly bytes: Uint8Array }> {
  const sortedBoundaries = form.splitKeys
    .flatMap((text) => {
      const bytes = boundaryOf(form, text)
      return bytes === undefined ? [] : { text, bytes }
    })
    .sort((one, other) => compareBytes(one.bytes, other.bytes))
  return sortedBoundaries.filter(({ bytes }, at) => compareBytes(bytes, sortedBoundaries[at - 1]?.bytes ?? noBytes) > 0)
}

/** Encodes a split key as bytes that sort as the rows do, or returns undefined if no row can have this key. */
function boundaryOf(form: TableForm, text: string): Uint8Array | undefined {
  try {
    if (form.kind !== 'vectors') return partitionBoundary(baseDescriptionOf(form), text)
    const bytes = new Uint8Array(8)
    new DataView(bytes.buffer).setBigUint64(0, parseVectorId(text))
    return bytes
  } catch {
    // `formProblems` reports the invalid key.
    return undefined
  }
}

/** Returns the keys of each region that the table will have, in their order. */
export function plannedKeysOf(form: TableForm): ReadonlyArray<NonNullable<RegionKeys>> {
  if (isHashPartitioned(form) && form.count !== 1) {
    const hashParts = Number.isInteger(form.count) && form.count <= MAX_PARTITIONS ? form.count : 0
    return Array.from({ length: hashParts }, (_, hashPart) => ({ hashPart, hashParts }))
  }
  const keys = isHashPartitioned(form) ? [] : boundariesOf(form).map(({ text }) => text)
  return ['', ...keys].map((from, index) => ({
    from,
    to: keys[index] ?? '',
    ...(form.kind === 'vectors' && { areIds: true as const }),
  }))
}

/** A problem of one field of the form. */
export interface FormProblem extends Omit<TableProblem, 'code'> {
  readonly code: keyof Messages['tableErrors']['problem']
}

const invalidKeyCodes = { keyValue: 'keyImpossible', sql: 'boundaryImpossible', vectors: 'idImpossible' } as const

/** Returns the problems of a form that can be found without asking the server. */
export function formProblems(form: TableForm): FormProblem[] {
  const table = toTableDescription(form)
  const key = isHashPartitioned(form) ? undefined : form.splitKeys.find((text) => boundaryOf(form, text) === undefined)
  if (key === undefined) return checkTable(table)
  const [name = ''] = keyColumnsOf(table)
  const type = columnsOf(table).find((column) => column.name === name)?.sqlType ?? ''
  return [
    ...checkTable(table),
    { path: 'partitions', code: invalidKeyCodes[form.kind], parameters: { key, name, type } },
  ]
}

/** Converts the NaN of an empty number field to 0, which the form's validation then reports. */
const zeroIfNaN = (number: number) => (Number.isNaN(number) ? 0 : number)

/** The store of the form for a new table, which keeps the input while other screens are open. */
export const useTableDraftStore = defineStore('tableDraft', () => {
  const client = useApiClient()
  const jobs = useTableJobsStore()
  const form = reactive<TableForm>(emptyTableForm())
  // Choosing only a kind does not count as an unsaved change.
  const unsavedGuard = protectStoredInput(() => ({ ...form, kind: undefined }))
  /** The server's check of the table, with a preview of its regions. If a newer check starts, both calls wait for it. */
  const {
    data: preview,
    error,
    load: check,
  } = useCustomQuery(['tables.preview'], () => client.tables.preview.query(description.value), { isManual: true })
  const createError = shallowRef<SerializedSandboxError>()
  const isCreating = ref(false)
  /** Whether the user has typed anything. Errors are hidden until then. */
  const isTouched = ref(false)
  /** The job of the table that is being created, with a copy of its form. */
  const submission = shallowRef<{ readonly jobId: string; readonly form: TableForm }>()
  const description = computed(() => toTableDescription(form))
  const hasValidDimension = computed(() => {
    const { dimension = 0 } = form
    return Number.isInteger(dimension) && dimension >= 1 && dimension <= MAX_VECTOR_DIMENSION
  })
  /** The problems that the form has found itself, and those from the server's last check. */
  const problems = computed<readonly FormProblem[]>(() => {
    const localProblems = formProblems(form)
    const invalidFields = new Set(localProblems.map(({ path }) => path))
    return [...localProblems, ...(preview.value?.problems ?? []).filter(({ path }) => !invalidFields.has(path))]
  })

  /**
   * Starts to create the table and empties the form. The form is restored if the job fails.
   * @param procedure `createInSteps` pauses the job at its first step, and gives it a trace
   * @returns the job, or undefined if the call failed
   */
  async function create(procedure: 'create' | 'createInSteps' = 'create'): Promise<TableJob | undefined> {
    isCreating.value = true
    createError.value = undefined
    try {
      const job = await (form.kind === 'vectors'
        ? client.vectors[procedure].mutate(vectorTableOf(form))
        : client.tables[procedure].mutate(description.value))
      // An event may already have delivered a newer state of the job.
      if (!jobs.jobsById.has(job.jobId)) jobs.receive(job)
      submission.value = { jobId: job.jobId, form: cloneFnJSON(form) }
      reset()
      return job
    } catch (thrown) {
      createError.value = toApiError(thrown)
      return undefined
    } finally {
      isCreating.value = false
    }
  }

  watch(
    () => submission.value && jobs.jobsById.get(submission.value.jobId)?.state,
    (state) => {
      // Do not restore the form if the user has begun another table.
      if (state === 'failed' && !isTouched.value) Object.assign(form, submission.value?.form)
    },
  )

  /** Empties the form, except for `preset`, which does not count as unsaved input. */
  function reset(preset: Partial<TableForm> = {}): void {
    Object.assign(form, emptyTableForm(), preset)
    unsavedGuard.markSaved()
    preview.value = undefined
    createError.value = undefined
    isTouched.value = false
  }

  return {
    form,
    description,
    problems,
    hasValidDimension,
    preview,
    error,
    createError,
    isCreating,
    isTouched,
    check,
    create,
    reset,
  }
})
