import { DOMWrapper, flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Breakpoint } from '#database/tracing/breakpoint'
import BreakpointForm from '#renderer/parts/debugger/breakpoints/BreakpointForm.vue'
import { FakeApi, apiError } from '#test/renderer/support/fake-api'

const users = { tableId: 1001, name: 'users', schema: 'app', partitions: 2, replicas: 3, engine: '' }
const prefixes = [Uint8Array.of(0x72, 1), Uint8Array.of(0x72, 2)]
const usersFromK1: Breakpoint = {
  breakpointId: 'g1',
  isEnabled: true,
  stage: 'log.sync',
  nodeId: undefined,
  regionId: undefined,
  operation: undefined,
  keys: { prefixes, table: { tableId: 1001, name: 'users', prefix: new TextEncoder().encode('k1') } },
  messageType: undefined,
  condition: '',
  hitCount: 1,
}

let door: FakeApi
let form: VueWrapper | undefined
beforeEach(() => {
  door = new FakeApi()
  door.answers.set('tables.tree', () => [{ schemaId: 2, name: 'app', tables: [users] }])
  door.answers.set('keyspace.prefixes', () => ({ tableName: 'users', prefixes }))
  for (const name of ['addBreakpoint', 'changeBreakpoint']) door.answers.set(`tracing.${name}`, () => undefined)
})
afterEach(() => form?.unmount())

async function open(breakpoint?: Breakpoint) {
  const given = { open: false, breakpoint: breakpoint && { ...breakpoint, hits: 0 } }
  form = mount(BreakpointForm, { props: given, global: { plugins: [door.plugin()] }, attachTo: document.body })
  await form.setProps({ open: true })
  await flushPromises()
}

/** A field's control and its messages. */
function field(label: string) {
  const found = [...document.querySelectorAll('label')].find((each) => each.textContent.trim() === label)
  const control = document.getElementById(found?.htmlFor ?? '') as HTMLInputElement | HTMLSelectElement
  return {
    wrapper: new DOMWrapper(control),
    value: control.value,
    options: [...control.querySelectorAll('option')].map(({ value }) => value),
    isDisabled: control.disabled,
    isWrong: control.getAttribute('aria-invalid') === 'true',
    note: document.getElementById(control.getAttribute('aria-describedby') ?? '')?.textContent.trim(),
  }
}

async function save() {
  await new DOMWrapper(document.querySelector('#breakpoint-form') as Element).trigger('submit')
  await flushPromises()
}
const callsOf = (procedure: string) =>
  door.calls.filter((call) => call.procedure === procedure).map(({ input }) => input)

describe('breakpoint form', () => {
  it('limits a breakpoint to the keys of a table with a prefix', async () => {
    await open()
    expect(field('Keys of').value).toBe('0')
    await field('Keys of').wrapper.setValue('1001')
    expect(field('Key starts with').note).toContain('Empty: all keys of the table.')
    await field('Key starts with').wrapper.setValue('k1')
    await save()
    expect(callsOf('keyspace.prefixes')).toEqual([{ tableId: 1001, text: 'k1' }])
    expect(callsOf('tracing.addBreakpoint')).toMatchObject([{ keys: usersFromK1.keys }])
  })

  it('offers the stages of the operation, and explains what stores see of a table operation', async () => {
    await open()
    expect(field('Stage').options).toContain('region.saveMeta')
    await field('Operation').wrapper.setValue('CreateTable')
    expect(field('Stage').options).toEqual([
      '',
      'client.askCoordinator',
      'coordinator.validateTable',
      'coordinator.planRegions',
      'coordinator.commitMeta',
      'coordinator.pushRegionCmd',
      'coordinator.applyReport',
      'client.result',
    ])
    expect(field('Operation').note).toContain('CreateRegion')
    // Nor does it send Raft messages.
    expect(field('Type of message').isDisabled).toBe(true)
    await field('Operation').wrapper.setValue('CreateRegion')
    expect(field('Stage').options).toContain('region.saveMeta')
    expect(field('Stage').options).not.toContain('region.updateMeta')
    expect(field('Operation').note).toBeUndefined()
  })

  it('refuses a breakpoint at a stage that the operation never reaches', async () => {
    await open()
    await field('Stage').wrapper.setValue('region.saveMeta')
    await field('Operation').wrapper.setValue('CreateTable')
    expect(field('Stage')).toMatchObject({
      value: 'region.saveMeta',
      isWrong: true,
      note: 'CreateTable never reaches region.saveMeta.',
    })
    await save()
    expect(callsOf('tracing.addBreakpoint')).toEqual([])
    await field('Operation').wrapper.setValue('CreateRegion')
    expect(field('Stage')).toMatchObject({ value: 'region.saveMeta', isWrong: false })
    await save()
    expect(callsOf('tracing.addBreakpoint')).toMatchObject([{ stage: 'region.saveMeta', operation: 'CreateRegion' }])
  })

  it('shows the values of an existing breakpoint', async () => {
    await open(usersFromK1)
    expect([field('Keys of').value, field('Key starts with').value]).toEqual(['1001', 'k1'])
    await save()
    expect(callsOf('tracing.changeBreakpoint')).toMatchObject([{ breakpointId: 'g1', keys: usersFromK1.keys }])
  })

  it('saves a breakpoint once, and changes the one for which the form was opened', async () => {
    const answers: Array<() => void> = []
    door.answers.set(
      'keyspace.prefixes',
      () => new Promise((resolve) => answers.push(() => resolve({ tableName: 'users', prefixes }))),
    )
    await open(usersFromK1)
    await save()
    await save()
    expect(answers).toHaveLength(1)
    // Reopened for another breakpoint before the answer.
    await form?.setProps({ open: false })
    await form?.setProps({ open: true, breakpoint: { ...usersFromK1, breakpointId: 'g2', hits: 0 } })
    answers[0]?.()
    await flushPromises()
    expect(callsOf('tracing.changeBreakpoint')).toMatchObject([{ breakpointId: 'g1' }])
    expect(form?.emitted('update:open')).toBeUndefined()
    await save()
    answers[1]?.()
    await flushPromises()
    expect(callsOf('tracing.changeBreakpoint')).toMatchObject([{ breakpointId: 'g1' }, { breakpointId: 'g2' }])
    expect(form?.emitted('update:open')).toEqual([[false]])
  })

  it('reports an error that arrives after the form was closed', async () => {
    const error = { code: 'BREAKPOINT_NOT_FOUND', message: 'There is no breakpoint g1.', details: {} } as const
    let refuse: (error: Error) => void = () => undefined
    door.answers.set('tracing.changeBreakpoint', () => new Promise((_resolve, reject) => (refuse = reject)))
    await open(usersFromK1)
    await save()
    await form?.setProps({ open: false })
    refuse(apiError(error))
    await flushPromises()
    expect(form?.emitted('refused')).toEqual([[error]])
  })

  it('reports invalid hex and a missing table next to their fields', async () => {
    await open()
    await field('Keys of').wrapper.setValue('1001')
    const typedAs = document.querySelector('[aria-label="Enter as"]')
    await new DOMWrapper(typedAs as HTMLSelectElement).setValue('hex')
    await field('Key starts with').wrapper.setValue('0x7')
    expect(field('Key starts with')).toMatchObject({ isWrong: true })
    await save()
    expect(callsOf('keyspace.prefixes')).toEqual([])
    await field('Key starts with').wrapper.setValue('0x70')
    expect(field('Key starts with')).toMatchObject({ isWrong: false })
    door.answers.set('keyspace.prefixes', () => {
      throw apiError({ code: 'CLIENT_NOT_FOUND', message: 'The cluster has no table 1001.', details: {} })
    })
    await save()
    expect(field('Keys of')).toMatchObject({ isWrong: true, note: 'This table no longer exists.' })
    expect(callsOf('tracing.addBreakpoint')).toEqual([])
  })
})
