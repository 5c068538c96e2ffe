import { groupBy } from '#base/collections'
import { text } from '#locales/tools/problem-text'
import { readBackupState, SwitchReader, type BackupState, type SwitchedOff } from '../../nodes/read-switches'
import type { Check } from '../check'
import { createProblem, MAX_NAMED_NODES, type Problem } from '../common/problem'

/** Finds automatic splitting, merging or balancing that is switched off, and the backup that explains it. */
export const switchesCheck: Check = {
  name: 'switches',
  createProbe() {
    const switches = new SwitchReader()
    return async ({ client, maps, options: { signal }, atMs }) => {
      const cached = await switches.read(client, maps, signal)
      const backup = cached.length > 0 ? await readBackupState(client, maps, signal) : 'unknown'
      const off = switches.invalidateIfBackupEnded(backup) ? await switches.read(client, maps, signal) : cached
      return { problems: off.length > 0 ? [switchedOff(off, backup, atMs)] : [], coverage: switches.coverage }
    }
  },
}

const namesOf = (switches: readonly SwitchedOff[]) =>
  text.list(switches.map(({ name }) => text(`problem.switched-off.name.${name}`)))
const isSplitOrMerge = ({ name }: SwitchedOff): boolean => name === 'split' || name === 'merge'

function switchedOff(switches: readonly SwitchedOff[], backup: BackupState, atMs: number): Problem {
  const places = Array.from(groupBy(switches, ({ nodes }) => nodes.join()).values(), (group) => {
    const { nodes = [] } = group[0] ?? {}
    return text(`problem.switched-off.${group.length === 1 ? 'offOn' : 'severalOffOn'}`, {
      work: namesOf(group),
      nodes: nodes.length > MAX_NAMED_NODES ? `${nodes.slice(0, MAX_NAMED_NODES).join(', ')} …` : text.list(nodes),
      count: nodes.length,
    })
  })
  const advice =
    typeof backup === 'object'
      ? [text(`repairs.backup.wait.${backup.kind}`, { name: backup.name })]
      : [
          text(`repairs.backup.${backup}`),
          ...(switches.some(isSplitOrMerge) ? [text('problem.switched-off.startSplits')] : []),
          ...(switches.every(isSplitOrMerge) ? [] : [text('problem.switched-off.startBalancing')]),
        ]
  return createProblem('switched-off', atMs, {
    severity: 'warning',
    parameters: { work: namesOf(switches), count: switches.length },
    effect: switches.map(({ name }) => text(`problem.switched-off.effects.${name}`)),
    details: places,
    hasSafeDetails: true,
    advice,
    hasUnlistedChange: true,
  })
}
