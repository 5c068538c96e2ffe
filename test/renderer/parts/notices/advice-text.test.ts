import { mount } from '@vue/test-utils'
import { expect, it, onTestFinished } from 'vitest'
import type { TextValue } from '#locales/text'
import { text } from '#renderer/locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { programCommand } from '#renderer/services/messages/translate-text'
import { FakeApi } from '#test/renderer/support/fake-api'

const show = (content: TextValue) =>
  mount(AdviceText, { props: { text: content }, global: { plugins: [new FakeApi().plugin()] } })

it.each([
  [text('advice.compareRows', { region: 7 }), 'dingo-sandbox region compare 7 --rows'],
  [
    ['Use this tool:', text.command`dingodb_cli UpdateGCSafePoint --gc_flag start`],
    'dingodb_cli UpdateGCSafePoint --gc_flag start',
  ],
  [text.command`dingo-sandbox table import ${'people'} a.csv`, 'dingo-sandbox table import people a.csv'],
])('shows a command as code with a button that copies it: %j', (content, command) => {
  const advice = show(content)
  expect(advice.get('code').text()).toBe(command)
  expect(advice.text()).not.toContain('"')
  expect(advice.get('button').attributes('aria-label')).toBe('Copy command')
})

it('begins a command as the user has started the program', () => {
  programCommand.value = 'npx .'
  onTestFinished(() => (programCommand.value = undefined))
  expect(
    show(text('advice.compareRows', { region: 7 }))
      .get('code')
      .text(),
  ).toBe('npx . region compare 7 --rows')
})

it('offers no command that only the message of another program has', () => {
  const advice = show(
    text('conditions.reason', { store: text.node(7), reason: 'Run "sudo make me" or `dingo-sandbox doctor`' }),
  )
  expect(advice.find('button').exists()).toBe(false)
})
