import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import type { LabTarget, LabView } from '#app/session/lab/lab-state'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { saveFile } from '#renderer/ui/save-file'
import type { LinkedPosition, LinkAnchor } from '#tools/lab/common/links'
import type { BranchRecording, LabPosition } from '#tools/lab/lab-view'
import type { RegionRecording } from '#tools/lab/recording'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { ReportedError, useApiClient } from '../connection/api-client'
import { useApiQuery, useCustomQuery } from '../connection/queries'

interface Recordings {
  /** Identifies the run, branch and region. */
  readonly key: string
  readonly recording: BranchRecording
  readonly region: RegionRecording
}

/** The state of the Lab: the open run, the cursor, and the recordings of the shown branch and region. */
export const useLabStore = defineStore('lab', () => {
  const client = useApiClient()
  /** The server's state of the Lab, or undefined until it is loaded. */
  const { data: view, ...viewQuery } = useApiQuery('lab.get', {
    isManual: true,
    outlastsCluster: true,
    onData: receive,
  })
  const examples = useApiQuery('lab.examples', { isManual: true, outlastsCluster: true })
  const position = ref<LabPosition>({ branch: 'main', event: 0 })
  const regionId = ref<number>()
  /** The name of the branch that is shown beside the chosen one. */
  const comparedName = ref<string>()
  /** The target of a link, until its branch is loaded or the user goes elsewhere. */
  const linkTarget = shallowRef<LabTarget>()
  /** A link whose position does not exist in the run, and where the cursor went instead. */
  const missedLink = shallowRef<{ readonly linked: LinkedPosition; readonly instead: LabPosition }>()
  /** The error that prevented opening the run in the URL. */
  const linkError = shallowRef<SerializedSandboxError>()
  /** The notable event shown at the cursor, by which links identify their position. */
  const sight = shallowRef<LinkAnchor>()
  /** Whether the open run does not fit into an address. */
  const isTooLong = ref(false)
  /** The URL that the Lab screen last set itself. It is kept here, because the screen is recreated for another cluster. */
  const writtenAddress = ref<string>()
  /** The branch to show once it exists. An action's response can arrive before the event that adds its branch. */
  let awaitedBranch: string | undefined
  let lastSearchedBug: PlantedBugName | undefined

  const branches = computed(() => view.value?.run?.branches ?? [])
  const branch = computed(
    () => branches.value.find(({ name }) => name === position.value.branch) ?? branches.value.at(0),
  )
  const wantedKey = computed(() =>
    [view.value?.runId, branch.value?.name, branch.value?.lastEvent, regionId.value].join(' '),
  )
  /** The recordings of the shown branch and region. The previous ones stay until the next are loaded. */
  const recordings = useCustomQuery(['lab.recording', 'lab.region'], readRecordings, {
    input: () => wantedKey.value,
    isManual: true,
    keepsData: true,
    outlastsCluster: true,
  })
  const recording = computed(() => recordings.data.value?.recording)
  const region = computed(() => recordings.data.value?.region)
  const compared = useCustomQuery(
    ['lab.recording', 'lab.region'],
    async ({ name, id }) => {
      const [whole, replicas] = await Promise.all([client.lab.recording.query({ branch: name }), loadRegion(name, id)])
      return { name, recording: whole, region: replicas }
    },
    {
      input: () =>
        comparedName.value === undefined ? undefined : { name: comparedName.value, id: region.value?.regionId },
      isManual: true,
      outlastsCluster: true,
    },
  )
  const error = computed(
    () => [viewQuery, examples, recordings, compared].find((each) => each.error.value)?.error.value,
  )
  /** Whether the recordings are those of the cursor's branch and region. */
  const isLoaded = computed(() => branch.value?.state === 'done' && recordings.data.value?.key === wantedKey.value)
  /** The position to put into links. An opened link keeps its own position, even if this version cannot find it in the run. */
  const linkPosition = computed((): LinkedPosition => {
    if (linkTarget.value !== undefined) return linkTarget.value.position
    if (missedLink.value?.instead === position.value) return missedLink.value.linked
    const hasSeveralRegions = isLoaded.value && (recording.value?.regions.length ?? 0) > 1
    return { ...cursor(), regionId: hasSeveralRegions ? region.value?.regionId : regionId.value, sight: sight.value }
  })

  function receive(newView: LabView): void {
    const isNewRun = newView.runId !== view.value?.runId
    if (isNewRun) resetRun()
    view.value = newView
    if (isNewRun) setLinkTarget(linkTarget.value)
    showAwaitedBranch()
    endObsoleteComparison()
    void loadRecording()
  }

  function resetRun(): void {
    recordings.data.value = undefined
    comparedName.value = undefined
    regionId.value = undefined
    awaitedBranch = undefined
    missedLink.value = undefined
    linkError.value = undefined
    isTooLong.value = false
    position.value = { branch: 'main', event: 0 }
  }

  /** Goes to a link's branch and region once its run is open. The target can arrive before or after that run. */
  function setLinkTarget(newTarget: LabTarget | undefined): void {
    const { runId = 0 } = view.value ?? {}
    if (newTarget?.runId === runId) {
      regionId.value = newTarget.position.regionId
      goTo({ branch: newTarget.position.branch, event: newTarget.position.event })
    }
    linkTarget.value = newTarget !== undefined && newTarget.runId >= runId ? newTarget : undefined
  }

  /** Loads the Lab's state and examples, keeping the old data meanwhile. */
  async function load(): Promise<void> {
    await Promise.all([viewQuery.load(), examples.load()])
  }

  /** Loads the recording when the branch or the region has changed. */
  async function loadRecording(): Promise<void> {
    if (branch.value?.state !== 'done') return
    if (!isLoaded.value) await recordings.refresh()
    if (compared.data.value === undefined) await compared.refresh()
  }

  async function readRecordings(key: string): Promise<Recordings> {
    const { name = '', violation } = branch.value ?? {}
    const next = await client.lab.recording.query({ branch: name })
    const wantedId = regionId.value ?? violation?.regionId ?? region.value?.regionId
    const id = next.regions.some((each) => each.regionId === wantedId) ? wantedId : next.regions[0]?.regionId
    return { key, recording: next, region: await loadRegion(name, id) }
  }

  /** Loads one region's recording of a branch. `id` is undefined in a run without regions. */
  async function loadRegion(name: string, id: number | undefined): Promise<RegionRecording> {
    if (id === undefined) return { regionId: 0, replicas: [], messages: [] }
    return JSON.parse(await client.lab.region.query({ branch: name, regionId: id })) as RegionRecording
  }

  function showAwaitedBranch(): void {
    const newBranch = branches.value.find(({ name }) => name === awaitedBranch)
    if (newBranch !== undefined) goTo({ branch: newBranch.name })
  }

  function goTo(newPosition: Partial<LabPosition>): void {
    if (newPosition.branch !== undefined) awaitedBranch = undefined
    if (linkTarget.value?.runId === view.value?.runId) linkTarget.value = undefined
    position.value = { ...position.value, ...newPosition }
    endObsoleteComparison()
    void loadRecording()
  }

  /** Ends the comparison if the compared branch was removed or is now the current one. */
  function endObsoleteComparison(): void {
    const name = comparedName.value
    const branchExists = branches.value.some((each) => each.name === name)
    if (!branchExists || name === branch.value?.name) comparedName.value = undefined
  }

  /** Compares the current branch with the named one, or ends the comparison if `name` is undefined. */
  async function compare(name: string | undefined): Promise<void> {
    comparedName.value = region.value && name
    endObsoleteComparison()
    await compared.load()
    const failure = compared.error.value
    if (failure === undefined) return
    comparedName.value = undefined
    throw new ReportedError(failure)
  }

  /** Returns the cursor's position, falling back to the first branch if its own was removed. */
  const cursor = (): LabPosition => ({ branch: branch.value?.name ?? '', event: position.value.event })

  async function search(bug?: PlantedBugName): Promise<void> {
    lastSearchedBug = bug
    await client.lab.search.mutate({ bug })
  }

  function showRegion(newRegionId: number): void {
    regionId.value = newRegionId
    void loadRecording()
  }

  return {
    view,
    examples: computed(() => examples.data.value ?? []),
    error,
    position,
    branches,
    branch,
    recording,
    region,
    comparedBranch: compared.data,
    linkTarget,
    missedLink,
    linkError,
    sight,
    linkPosition,
    isLoaded,
    isTooLong,
    writtenAddress,
    receive,
    load,
    setLinkTarget,
    goTo,
    showRegion,
    compare,
    search,
    /** Opens an example run. Like the actions below, it throws if the API call fails. */
    openExample: (exampleId: string) => client.lab.openExample.mutate({ exampleId }),
    openPrevious: () => client.lab.openPrevious.mutate(),
    openText: async (text: string) => {
      setLinkTarget(await client.lab.open.mutate({ text }))
      linkError.value = undefined
    },
    text: () => client.lab.text.query(),
    save: async () => {
      saveFile('run.lab', await client.lab.text.query())
    },
    /** Returns a shareable link to the cursor's position. */
    link: () => client.lab.link.query({ position: linkPosition.value }),
    /** Returns the route of the cursor's position, for the address bar. */
    address: () => client.lab.address.query({ position: linkPosition.value }),
    /** Searches for the same bug as before. */
    searchAgain: () => search(lastSearchedBug),
    resume: () => client.lab.resume.mutate(),
    shrink: (name: string) => client.lab.shorten.mutate({ branch: name }),
    setShown: (isShown: boolean) => client.lab.setShown.mutate({ isShown }),
    openFinding: () => client.lab.openFinding.mutate(),
    stopSearch: () => client.lab.stopSearch.mutate(),
    /** Shows the cluster at the cursor on the other screens. */
    inspectAtCursor: async () => {
      if (await mayDiscardAll()) await client.lab.look.mutate({ position: cursor() })
    },
    leave: async () => {
      if (await mayDiscardAll()) await client.lab.leave.mutate()
    },
    removeBranch: (name: string) => client.lab.removeBranch.mutate({ branch: name }),
    /** Forks the run with these actions, by default at the cursor, and shows the new branch. */
    async act(actions: readonly string[], forkPosition: Partial<LabPosition> = {}): Promise<void> {
      awaitedBranch = await client.lab.act.mutate({ position: { ...cursor(), ...forkPosition }, actions: [...actions] })
      showAwaitedBranch()
    },
  }
})
