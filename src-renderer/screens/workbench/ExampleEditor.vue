<script setup lang="ts">
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands'
import { javascriptLanguage } from '@codemirror/lang-javascript'
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting, syntaxTree } from '@codemirror/language'
import type { Diagnostic } from '@codemirror/lint'
import { linter } from '@codemirror/lint'
import { EditorView, keymap, lineNumbers } from '@codemirror/view'
import { tags } from '@lezer/highlight'
import { useDebounceFn } from '@vueuse/core'
import { onBeforeUnmount, onMounted, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '../../services/commands/run-command'
import { useWorkbenchStore } from '../../services/workbench-store'

/** The code of the example, in a browser tab. Each change is saved and tested. */
const { name } = defineProps<{ name: string }>()

const { t } = useI18n()
const workbench = useWorkbenchStore()
const frame = useTemplateRef('frame')
const SAVE_AFTER_MS = 400
let editor: EditorView | undefined
let saved = ''

async function save(): Promise<void> {
  const code = editor?.state.doc.toString() ?? saved
  if (code === saved) return
  saved = code
  await runAction(t('workbench.code.edit', { name }), () => workbench.changeExample(code))
}
const saveSoon = useDebounceFn(save, SAVE_AFTER_MS)

/** The first one, because browsers do not say where it is. */
function syntaxError({ state }: EditorView): readonly Diagnostic[] {
  const errors: Diagnostic[] = []
  syntaxTree(state).iterate({
    enter: ({ type, from, to }) => {
      if (type.isError) errors.push({ from, to, severity: 'error', message: t('workbench.code.syntax') })
    },
  })
  return errors.slice(0, 1)
}

const look = EditorView.theme({
  '&': { height: '100%', color: 'var(--color-text)', fontSize: '12px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--font-mono)', lineHeight: '18px' },
  '.cm-content': { caretColor: 'var(--color-text)' },
  '.cm-gutters': {
    ...{ border: 'none', paddingRight: '8px' },
    ...{ background: 'var(--color-canvas)', color: 'var(--color-text-muted)' },
  },
  '.cm-tooltip': { borderColor: 'var(--color-line)', background: 'var(--color-raised)' },
  '&.cm-focused .cm-matchingBracket': { background: 'var(--color-selected)' },
  // Without an image, which the page may not load.
  '.cm-lintRange-error': { backgroundImage: 'none', textDecoration: 'underline wavy var(--color-alarm)' },
})
const colors = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--color-text-muted)' },
  { tag: tags.keyword, color: 'var(--color-accent)' },
])

onMounted(async () => {
  saved = await workbench.exampleCode()
  if (frame.value === null) return
  // CodeMirror adds styles, which the page accepts only in a shadow tree.
  const root = frame.value.attachShadow({ mode: 'open' })
  editor = new EditorView({
    ...{ doc: saved, root, parent: root },
    extensions: [
      ...[lineNumbers(), history(), indentOnInput(), bracketMatching(), javascriptLanguage, linter(syntaxError)],
      ...[look, syntaxHighlighting(colors), keymap.of([...defaultKeymap, ...historyKeymap, indentWithTab])],
      EditorView.contentAttributes.of({ 'aria-label': t('workbench.code.edit', { name }), tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) void saveSoon()
      }),
    ],
  })
})
onBeforeUnmount(() => {
  void save()
  editor?.destroy()
})

defineExpose({
  /** @param line from 1 */
  show(line: number): void {
    if (editor === undefined) return
    const anchor = editor.state.doc.line(Math.min(line, editor.state.doc.lines)).from
    editor.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) })
    editor.focus()
  },
  /** Puts the original example into the editor, as an edit that the user can undo. */
  async restore(): Promise<void> {
    await workbench.changeExample()
    saved = await workbench.exampleCode()
    editor?.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: saved } })
  },
})
</script>

<template>
  <!-- Keys typed here are no shortcuts. -->
  <div ref="frame" class="canvas" data-typing></div>
</template>

<style scoped>
div {
  height: clamp(180px, 52vh, 640px);
  margin-bottom: 24px;
  padding: 10px 4px 10px 0;
}

div:focus-within {
  outline: 2px solid var(--color-accent);
}
</style>
