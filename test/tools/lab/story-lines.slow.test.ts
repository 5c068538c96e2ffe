import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { english } from '#locales/tools/text'
import { CommandLine } from '#test/app/cli/support'
import { acceptRealTime } from '#test/support/real-time'
import { LabRun } from '#tools/lab/lab-run'
import type { LabBranch } from '#tools/lab/lab-view'
import { parseRun } from '#tools/simulation/cluster/run-file'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

const twice = 'dingo-lab 1\nseed 1\ncluster 1+3\nbug double-writes\n@0/1000ms table t\n'

async function told(run: string): Promise<string> {
  const commands = new CommandLine()
  commands.files.set('run.lab', new TextEncoder().encode(run))
  return (await commands.run('lab', 'run', 'run.lab')).stderr
}

const recorded = (lab: LabRun) =>
  new Promise<LabBranch>((resolve) => {
    lab.onChange(({ branches }) => branches.at(-1)?.state === 'done' && resolve(branches.at(-1)!))
  })

it('prints on standard error how a confirmed write was lost', async () => {
  expect(await told(readFileSync('resources/lab/1-power-cut.lab', 'utf8'))).toMatchInlineSnapshot(`
    "What happened:
         Setup: 1 coordinator, a disk sync takes 40 ms.
         Planted bug: stores confirm entries that are not on disk yet.
      1. A client creates the table people.
         S1 becomes the leader.
      2. A client writes Knuth to people/donald. S1 confirms.
      3. A client writes Dijkstra to people/edsger. S1 confirms.
      4. A client writes Allen to people/frances. S1 confirms.
      5. S2 is cut off from all others.
      6. A client writes Lovelace to people/ada.
         S1 commits entry 6 (write ada): most stores report it saved.
         Step 6 ends: S1 confirms.
      7. S1, the leader, loses power, and all unsynced data.
      8. S3 loses power, and all unsynced data.
         Entry 6 is not on the disk of S1.
         Entry 6 is not on the disk of S3.
      9. All links work again.
     10. S3 starts again.
         S2 becomes the leader.
         S2 leads without entry 6.
         A confirmed write is lost.
         S2 leads without entry 6 (write ada), although that entry was committed."
  `)
})

it('prints the answers to all kinds of requests, and the end of a split', async () => {
  const actions = `@0/1000ms transactional-table l
@0/3000ms batch put t/a 1 and t/b 2
@0/3100ms scan t/a to t/z
@0/3200ms append 1 to l/a and l/b
@0/3500ms read l/a and l/b
@0/3600ms get t/a
@0/3600ms get nosuch/a
@0/3700ms split t/m
@0/8000ms insert t/c 1
@0/8100ms finish`
  // Chance decides which store leads.
  expect((await told(twice + actions)).replaceAll(/S\d/g, 'S')).toMatchInlineSnapshot(`
    ""@0/3600ms get nosuch/a" had no effect: there is no table nosuch.
    What happened:
         Setup: 1 coordinator.
         Planted bug: stores apply each write twice.
      1. A client creates the table t.
      2. A client creates the table l.
      3. A batch writes 1 to t/a and 2 to t/b. Confirmed.
      4. A client scans from t/a to t/z. It sees a = 1, b = 2.
      5. A transaction adds 1 to l/a and l/b. It commits.
      6. A transaction reads l/a and l/b. It sees a = [1], b = [1].
      7. A client reads t/a.
      8. A client reads nosuch/a. That fails.
         Step 7 ends: S answers 1.
      9. A client asks for a split at t/m.
         Region 1002 has split.
         S becomes the leader of region 1003.
     10. A client writes 1 to t/c if it is new. S says no.
         The answer in step 10 is wrong.
     11. The final check repairs everything, and tests the cluster.
         A client got a wrong answer.
         S refuses to change t/c, which does not fit the other requests for this row."
  `)
})

it('says when a fault or a request has no effect', async () => {
  const actions = `@0/3000ms put t/a 1
@0/3100ms lose-disk store-1
@0/3100ms lose-disk store-2
@0/3100ms damage-log store-3
@0/3200ms pause store-1
@0/3200ms delete-range nosuch/a to nosuch/z
@0/3300ms start store-3
@0/9000ms insert t/c 1
@0/9100ms finish`
  const lines = (await told(twice + actions)).replaceAll(', the leader,', '').split('\n')
  expect(lines.filter((line) => /^ +[3-7]\. /.test(line)).map((line) => line.trim())).toEqual([
    '3. S1 loses all data on its disk.',
    '4. S2 loses all data on its disk. That is skipped: the cluster might not survive it.',
    '5. S3 is killed, and its log is damaged. The damage is skipped.',
    '6. S1 is paused. That fails.',
    '7. A client deletes from nosuch/a to nosuch/z. That fails.',
  ])
})

it('says when a table is not created or deleted, and when a node is not started', async () => {
  const actions = `@0/3000ms table t
@0/3000ms drop nosuch
@0/3000ms get nosuch/a as of 10
@0/3000ms batch delete nosuch/a and nosuch/b
@0/3000ms start store-1
@0/3000ms kill store-2
@0/3100ms start store-2
@0/3200ms disk store-2 hang
@0/3200ms kill store-2
@0/3300ms start store-2
@0/3300ms disk store-3 slow 1
@0/3300ms start store-3
@0/3400ms disk store-2 sound
@0/3400ms table u
@0/5500ms insert t/c 1
@0/6000ms kill coordinator-1
@0/6100ms drop u
@0/6100ms table v
@0/40000ms finish`
  const lines = (await told(twice + actions)).replaceAll(', the leader,', '').split('\n')
  expect(
    lines.filter((line) => /^ +\d+\. .*(table|nosuch|start)|ends: /.test(line)).map((line) => line.trim()),
  ).toEqual([
    '1. A client creates the table t.',
    '2. A client creates the table t. That fails.',
    '3. A client deletes the table nosuch. That fails.',
    '4. A client reads nosuch/a as it was 10 ms ago. That fails.',
    '5. A batch deletes nosuch/a and nosuch/b. That fails.',
    '6. S1 is already up, so its start is skipped.',
    '8. S2 starts again.',
    '11. S2 starts again. That fails.',
    '13. S3 is killed after a disk fault, and starts again.',
    '15. A client creates the table u.',
    '18. A client deletes the table u.',
    '19. A client creates the table v.',
    'Step 18 ends: That fails.',
    'Step 19 ends: That fails.',
  ])
})

it('lists only the last actions of a long branch, also those of its parent, and gives it as a run of its own', async () => {
  const reads = Array.from({ length: 40 }, (_, place) => `@0/${3_000 + 10 * place}ms get t/k\n`).join('')
  const lab = LabRun.open(`${twice + reads}@0/3500ms finish`)
  const main = await recorded(lab)
  expect(main.story?.filter(({ broken }) => broken !== undefined)).toEqual([])
  const name = lab.act({ branch: 'main', event: main.actions.at(-1)!.event - 1 }, ['insert t/k 1'])
  const { story = [] } = await recorded(lab)
  const alone = parseRun(lab.branchText(name))
  lab.close()
  expect(english(story[2]!.text)).toBe('30 actions are not listed.')
  const [table, first] = story.filter(({ step }) => step !== undefined)
  expect(table?.step).toBe(1)
  expect(first).toMatchObject({ step: 31, regionId: 1001, event: main.actions[30]!.event })
  expect(english(first!.text)).toMatch(/^A client reads t\/k\. S\d finds no row\.$/)
  expect([alone.actions.length, alone.violation?.check, alone.branches]).toEqual([43, 'linearizability', []])
})

it('names the fault that each repair ends, and folds a needless start', async () => {
  const actions = ['kill leader of t/a', 'kill coordinator-1', 'start store-1', 'start store-2', 'start store-3']
  const lines = actions.map((action, index) => `@0/${3_000 + 100 * index}ms ${action}\n`)
  const lab = LabRun.open(`${twice}${lines.join('')}@0/9000ms finish`)
  const { story = [] } = await recorded(lab)
  lab.close()
  const starts = story.filter(({ step = 0 }) => step >= 4 && step <= 6)
  expect(starts.filter(({ isMinor }) => isMinor !== true).map(({ faultStep }) => faultStep)).toEqual([2])
})

it('tells the commit of a single store before the power loss that ends the same event', async () => {
  const actions = `@0/3000ms table t
@0/12000ms power-loss store-1 in 1 writes
@0/12000ms put t/a 1
@0/14000ms start store-1
@0/19000ms finish`
  const story = await told(`dingo-lab 1\nseed 1\ncluster 1+1\nbug early-answers\n${actions}`)
  expect(story.replaceAll(/\n +/g, '\n')).toContain(
    [
      'S1 commits entry 3 (write a): as the only replica, it needs no other store.',
      'S1 goes down now.',
      'Entry 3 is not on the disk of S1.',
    ].join('\n'),
  )
})
