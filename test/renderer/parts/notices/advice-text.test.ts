import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { commandPieces, programCommandKey } from '#renderer/ui/command-pieces'
import { FakeApi } from '#test/renderer/support/fake-api'
import { messages } from '#test/support/translator'

it.each([
  ['Then run "dingo-sandbox region rebuild-index 7". Wait.', 'dingo-sandbox region rebuild-index 7'],
  ['然后运行“dingo-sandbox region rebuild-index 7”。', 'dingo-sandbox region rebuild-index 7'],
  ['Use this tool: dingodb_cli UpdateGCSafePoint --gc_flag start', 'dingodb_cli UpdateGCSafePoint --gc_flag start'],
  ['dingo-sandbox table import "my table" a.csv', 'dingo-sandbox table import "my table" a.csv'],
])('shows the command as code with a button that copies it: %s', (text, command) => {
  const advice = mount(AdviceText, { props: { text }, global: { plugins: [new FakeApi().plugin()] } })
  expect(advice.get('code').text()).toBe(command)
  expect(advice.get('button').attributes('aria-label')).toBe('Copy command')
})

it('begins a command as the user has started the program', () => {
  const global = { plugins: [new FakeApi().plugin()], provide: { [programCommandKey]: () => 'npx .' } }
  expect(
    mount(AdviceText, { props: { text: 'Run: dingo-sandbox doctor' }, global })
      .get('code')
      .text(),
  ).toBe('npx . doctor')
})

it('finds every command in the texts of both languages', () => {
  const textsIn = (node: unknown): string[] =>
    typeof node === 'string' ? [node] : Object.values(node as object).flatMap(textsIn)
  const prose = textsIn(messages)
    .flatMap(commandPieces)
    .filter(({ kind }) => kind === 'words')
  expect(prose.filter(({ text }) => /(dingo-sandbox|dingodb_cli|npm|npx) [a-z]/i.test(text))).toEqual([])
})
