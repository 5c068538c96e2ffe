import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, writeFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createNativeMachine } from '#app/session/native-machine'
import { openSandbox } from '#app/session/open-sandbox'
import { CLUSTER_RECORD_NAME } from '#database/cluster/cluster-record'
import { hostEnv } from '#database/cluster/host-env'
import { makeEphemeralWorkspace } from '#database/cluster/workspace/ephemeral-workspaces'
import { builtProgram, until } from '#test/database/cluster/real-cluster'
import { LessonCheck } from '#test/renderer/claims/live/lesson-check'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { readReadPath } from '#tools/inspection/engines/read-path'
import { inspectNode } from '#tools/inspection/nodes/inspect-node'
import { lessons as allLessons } from './classroom'
import { FileTruth, storageLessonClaims } from './storage-lesson-claims'

describe('lessons on a real cluster with RocksDB', () => {
  requireCapabilityOfAll('rocksdb')

  it(
    'says truly in which files a row is, chooses another leader, and deletes its folder when the lesson, the cluster or the program closes',
    { timeout: 120_000 },
    async () => {
      const userDataDirectory = await mkdtemp(join(tmpdir(), 'dingo-lessons-'))
      const machine = createNativeMachine({ host: 'headless', env: hostEnv(), built: builtProgram })
      const { session, lessons, close } = await openSandbox(machine, { userDataDirectory })
      try {
        const openCluster = async () => {
          const topology = { coordinators: 1, stores: 3 }
          await session.open({ where: { kind: 'new' }, topology, engine: 'rocksdb' })
          await until(() => session.view.phase === 'running')
        }
        await openCluster()
        session.follow(({ local }) => [local?.stepping.controller.watch()])
        const shownFolder = () => dirname(session.requireShown().requireLocal().host.nodes()[0]!.directory)
        const texts = new LessonCheck()
        const truthNow = (earlier?: FileTruth) => {
          const running = session.view.nodes.flatMap(({ name, state }) => (state === 'running' ? name : []))
          return new FileTruth(shownFolder(), running, earlier)
        }
        for (const lessonId of ['memory-and-disk', 'inside-the-engine', 'choose-a-leader']) {
          const lesson = allLessons.find((each) => each.lessonId === lessonId)!
          await lessons.start(lessonId)
          const gets = new Set<string>()
          let earlier = truthNow()
          await until(() => {
            const { progress } = lessons
            if (progress?.state === 'waiting') {
              texts.check(lesson, storageLessonClaims[lessonId] ?? {}, [progress], truthNow(earlier), 'with RocksDB')
              earlier = truthNow()
              if (progress.search !== undefined && progress.traceId !== undefined) gets.add(progress.traceId)
              lessons.next()
            }
            return lessons.progress?.state !== 'working'
          })
          expect(lessons.progress).toMatchObject({ lessonId, state: 'done', error: undefined })
          if (lessonId !== 'inside-the-engine') continue
          const { node } = await inspectNode(session.requireShown().reader, 20_001)
          expect(await Promise.all([...gets].map((traceId) => readReadPath(node, traceId)))).toMatchObject([
            { way: 'point-read', pointReadBlocks: 1, seekBlocks: 3 },
            { way: 'seek', pointReadBlocks: undefined, seekBlocks: 3 },
          ])
        }
        expect([...texts.falsehoods.values()].join('\n\n')).toBe('')
        expect(texts.met.size).toBeGreaterThan(10)
        for (const end of [() => lessons.stop(), () => session.close(), close]) {
          if (session.view.phase === 'closed') await openCluster()
          await lessons.start('choose-a-leader')
          await until(() => lessons.progress?.state === 'waiting')
          const folder = shownFolder()
          expect(existsSync(folder)).toBe(true)
          await end()
          expect([lessons.progress, existsSync(folder)]).toEqual([undefined, false])
        }
      } finally {
        await close()
        await rm(userDataDirectory, { recursive: true, force: true })
      }
    },
  )
})

it('deletes the folder of a lesson at the start after a crash, but not a copy of it', async () => {
  const env = hostEnv()
  const leftover = await makeEphemeralWorkspace(env)
  const folders = [leftover, `${leftover}-copy`]
  for (const folder of folders) {
    await mkdir(join(folder, 'store-1'), { recursive: true })
    await writeFile(join(folder, CLUSTER_RECORD_NAME), '{}')
  }
  const userDataDirectory = await mkdtemp(join(tmpdir(), 'dingo-lessons-'))
  const machine = createNativeMachine({ host: 'headless', env, built: builtProgram })
  await (await openSandbox(machine, { userDataDirectory })).close()
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, true])
})
