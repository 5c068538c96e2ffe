import { expect, it } from 'vitest'
import { stageTable } from '#database/tracing/stage-table'

const shown = (data: object | null) =>
  stageTable['engine.custom'].enter({ engine: 'mine', name: 'lookup', data }).before.map(({ json = '' }) => json)

it("shows the entries of a Map and a Set in an author's stage", () => {
  expect(shown({ cache: new Map([['a', 1]]), keys: new Set(['a']) })).toEqual(['[["a",1]]', '["a"]'])
})

it("accepts null as the data of an author's stage, as an untraced request does", () => {
  expect(shown(null)).toEqual([])
})

it("shows only the beginning of large and circular values in an author's stage", () => {
  const circular: unknown[] = []
  circular.push(circular, circular)
  for (const json of shown({ bits: new Uint32Array(100_000), text: 'x'.repeat(100_000), circular })) {
    expect(json.length).toBeLessThan(5_000)
    expect(json).toContain('…')
  }
})
