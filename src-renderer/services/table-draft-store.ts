import { defineStore } from 'pinia'
import { computed, reactive, ref, shallowRef, toRaw, watch } from 'vue'
import type { SerializedSandboxError } from '../../src-main/shared/sandbox-error'
import { compareBytes, noBytes } from '../../src-main/shared/bytes'
import { MAX_VECTOR_DIMENSION } from '../../src-main/shared/model/vector-index'
import type { StorageEngineName, TableDescription, TableProblem } from '../../src-main/shared/table-description'
import { checkTable, columnsOf, keyColumnsOf } from '../../src-main/shared/table-description'
import { partitionBoundary } from '../../src-main/shared/table-rows'
import type { TablePreview } from '../../src-main/inspection/table-answers'
import type { TableJob } from '../../src-main/inspection/tables'
import { protectStoredInput } from '../ui/unsaved-input'
import { toApiError, useApiClient } from './api-client'
import { LatestRequest } from './latest-request'
import { useTableJobsStore } from './table-jobs-store'
import { isWellFormed } from '../../src-main/shared/well-formed-text'

export interface DraftColumn {
  /** Stable while rows move. */
  readonly rowId: number
  name: string
  sqlType: string
  nullable: boolean
  isKey: boolean
}

export interface DraftBoundary {
  readonly rowId: number
  /** A value of the first key column, as text. */
  value: string
}

/** Keeps the fields of all kinds of tables and partitioning, so that switching loses nothing. */
export interface TableForm {
  /** A key-value table has only a name and {@link splitKeys}. */
  kind: 'keyValue' | 'sql' | 'vectors'
  name: string
  /** Where a key-value table is split into regions: keys between spaces, in any order. */
  splitKeys: string
  /** Whether transactions write the rows, of either kind of table. */
  isTransactional: boolean
  schema: string
  columns: DraftColumn[]
  partitioning: 'hash' | 'range'
  /** The number of hash partitions. */
  count: number
  boundaries: DraftBoundary[]
  /** Undefined: the default. */
  replicas: number | undefined
  engine: StorageEngineName
  /** A vector table has only a name and these three. */
  dimension: number | undefined
  metric: 'l2' | 'inner-product' | 'cosine'
  indexType: 'hnsw' | 'flat'
}

let rows = 0
const rowId = () => (rows += 1)

export function newColumn(name = '', sqlType = 'VARCHAR', isKey = false): DraftColumn {
  return { rowId: rowId(), name, sqlType, nullable: !isKey, isKey }
}

export function newBoundary(value = ''): DraftBoundary {
  return { rowId: rowId(), value }
}

function freshForm(): TableForm {
  return {
    kind: 'keyValue',
    name: '',
    splitKeys: '',
    isTransactional: false,
    schema: 'DINGO',
    columns: [newColumn('id', 'BIGINT', true), newColumn('name', 'VARCHAR')],
    partitioning: 'hash',
    count: 3,
    boundaries: [newBoundary('1000')],
    replicas: undefined,
    engine: 'raft',
    dimension: 3,
    metric: 'l2',
    indexType: 'hnsw',
  }
}

/** An impossible boundary becomes an empty one; see {@link formProblems}. */
export function descriptionOf(form: TableForm): TableDescription {
  if (form.kind === 'vectors') return { name: form.name }
  const namespace = form.isTransactional ? { namespace: 'x' as const } : {}
  if (form.kind === 'keyValue') {
    const keys = new Set(form.splitKeys.split(/[\s,]+/).filter((key) => key !== ''))
    const boundaries = [...keys]
      .map((key) => (isWellFormed(key) ? new TextEncoder().encode(key) : new Uint8Array()))
      .sort(compareBytes)
    return { name: form.name, partitions: { boundaries }, ...namespace }
  }
  const { name, schema, columns, partitioning, count, boundaries, replicas, engine } = form
  const table = {
    name,
    schema,
    columns: columns.map((column) => ({ name: column.name, sqlType: column.sqlType, nullable: column.nullable })),
    keyColumns: columns.filter(({ isKey }) => isKey).map((column) => column.name),
    replicas: replicas === undefined ? undefined : orZero(replicas),
    engine,
    ...namespace,
  }
  if (partitioning === 'hash') return { ...table, partitions: orZero(count) }
  return { ...table, partitions: { boundaries: boundaries.map((each) => boundaryOf(table, each) ?? noBytes) } }
}

/** Undefined if the first key column cannot have the value. */
function boundaryOf(table: TableDescription, { value }: DraftBoundary): Uint8Array | undefined {
  if (value === '') return noBytes
  try {
    return partitionBoundary(table, value)
  } catch {
    return undefined
  }
}

export interface FormProblem extends Omit<TableProblem, 'code'> {
  readonly code: TableProblem['code'] | 'boundaryImpossible'
}

/** The problems of a form that can be found without asking the server. */
export function formProblems(form: TableForm): FormProblem[] {
  const table = descriptionOf(form)
  const impossible = new Set(
    (form.kind === 'sql' ? form.boundaries : []).flatMap((boundary, index) =>
      boundaryOf(table, boundary) === undefined ? [`partitions.boundaries.${String(index)}`] : [],
    ),
  )
  const [name = ''] = keyColumnsOf(table)
  const type = columnsOf(table).find((column) => column.name === name)?.sqlType ?? ''
  return checkTable(table).map((problem) =>
    impossible.has(problem.path) ? { ...problem, code: 'boundaryImpossible', parameters: { name, type } } : problem,
  )
}

/** An empty field counts as 0, which the form's check reports. */
const orZero = (number: number) => (Number.isNaN(number) ? 0 : number)

/** Keeps its content while other screens are open. */
export const useTableDraftStore = defineStore('tableDraft', () => {
  const client = useApiClient()
  const jobs = useTableJobsStore()
  const form = reactive<TableForm>(freshForm())
  // Choosing only a kind does not count as an unsaved change.
  const unsaved = protectStoredInput(() => ({ ...form, kind: undefined }))
  const preview = shallowRef<TablePreview>()
  const error = shallowRef<SerializedSandboxError>()
  const createError = shallowRef<SerializedSandboxError>()
  const isCreating = ref(false)
  /** Errors are hidden until the user types. */
  const isTouched = ref(false)
  /** The table that is being created. */
  const sent = shallowRef<{ readonly jobId: string; readonly form: TableForm }>()
  const latestRequest = new LatestRequest()
  const description = computed(() => descriptionOf(form))
  const hasValidDimension = computed(() => {
    const { dimension = 0 } = form
    return Number.isInteger(dimension) && dimension >= 1 && dimension <= MAX_VECTOR_DIMENSION
  })
  /** From here, and from the server's last check. */
  const problems = computed<readonly FormProblem[]>(() => {
    const own = formProblems(form)
    const wrongFields = new Set(own.map(({ path }) => path))
    return [...own, ...(preview.value?.problems ?? []).filter(({ path }) => !wrongFields.has(path))]
  })

  /** Asks the server to check the table and preview its regions. If a newer check starts, both calls wait for it. */
  const check = () => latestRequest.run(runCheck)

  async function runCheck(isLatest: () => boolean): Promise<void> {
    try {
      const answer = await client.tables.preview.query(description.value)
      if (!isLatest()) return
      preview.value = answer
      error.value = undefined
    } catch (thrown) {
      if (!isLatest()) return
      error.value = toApiError(thrown)
    }
  }

  /** Empties the form, which returns if the table cannot be created. @returns the job, or undefined if the call failed */
  async function create(): Promise<TableJob | undefined> {
    isCreating.value = true
    createError.value = undefined
    try {
      const { name, dimension = 0, metric, indexType: type } = form
      const job = await (form.kind === 'vectors'
        ? client.vectors.create.mutate({ name, dimension, metric, type })
        : client.tables.create.mutate(description.value))
      // An event may have brought a newer state.
      if (!jobs.byId.has(job.jobId)) jobs.receive(job)
      sent.value = { jobId: job.jobId, form: structuredClone(toRaw(form)) }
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
    () => sent.value && jobs.byId.get(sent.value.jobId)?.state,
    (state) => {
      // The user may have begun another table.
      if (state === 'failed' && !isTouched.value) Object.assign(form, sent.value?.form)
    },
  )

  function reset(): void {
    latestRequest.forget()
    Object.assign(form, freshForm())
    unsaved.saved()
    preview.value = undefined
    error.value = undefined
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
