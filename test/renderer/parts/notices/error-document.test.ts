import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import TraceError from '#renderer/parts/debugger/TraceError.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { FakeApi } from '#test/renderer/support/fake-api'

const diskFull = new SandboxError('DISK_FULL', 'No space is left.').serialize()
const refusal = (name: string) => new SandboxError('DINGODB_ERROR', 'Refused.', { details: { name } }).serialize()
const global = () => ({ plugins: [new FakeApi().plugin()] })

it('links an error to its section of the documents', () => {
  const card = mount(ErrorCard, { props: { error: diskFull }, global: global() })
  expect(card.get('a').attributes('href')).toBe('/docs/use/rescue-data.md#a-full-disk')
})

it('names the section of the guide that explains why a store has refused a traced request', () => {
  const lesson = mount(TraceError, { props: { error: refusal('EREGION_VERSION') }, global: global() })
  expect(lesson.get('a').attributes('href')).toContain('docs/guide/07-regions.md#the-epoch-reveals-outdated-requests')
})

it.each([new SandboxError('CANCELLED', 'Cancelled.').serialize(), refusal('EINTERNAL')])(
  'names no page for $code if none helps',
  (error) => {
    expect(mount(ErrorCard, { props: { error }, global: global() }).findAll('a')).toEqual([])
  },
)
