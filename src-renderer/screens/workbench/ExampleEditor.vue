<script setup lang="ts">
import type { EditorView } from '@codemirror/view'
import { useDebounceFn } from '@vueuse/core'
import { onBeforeUnmount, onMounted, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { openedCode } from '#renderer/services/opened-code'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import { createCodeEditor, showCodeLine } from '#renderer/ui/fields/code-editor'

/** The website's editor for the example code. Each change is saved and tested. */
const { name } = defineProps<{ name: string }>()

const { t } = useI18n()
const workbench = useWorkbenchStore()
const frame = useTemplateRef('frame')
const SAVE_DEBOUNCE_MS = 400
let editor: EditorView | undefined
let savedCode = ''
/** The line to reveal once the code has loaded. */
let pendingLine: number | undefined

async function save(): Promise<void> {
  const code = editor?.state.doc.toString() ?? savedCode
  if (code === savedCode) return
  savedCode = code
  await runAction(t('workbench.code.edit', { name }), () => workbench.changeExample(code))
}
const debouncedSave = useDebounceFn(save, SAVE_DEBOUNCE_MS)

/** Replaces all the code, as an edit that the user can undo. */
function replaceCode(code: string): void {
  editor?.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: code } })
}

function takeOpenedCode(): void {
  if (editor === undefined || openedCode.value === undefined) return
  replaceCode(openedCode.value)
  openedCode.value = undefined
  void save()
}
watch(openedCode, takeOpenedCode)

onMounted(async () => {
  savedCode = await workbench.exampleCode()
  if (frame.value === null) return
  editor = createCodeEditor(frame.value, {
    code: savedCode,
    label: t('workbench.code.edit', { name }),
    syntaxMessage: t('workbench.code.syntax'),
    onChange: () => void debouncedSave(),
  })
  takeOpenedCode()
  if (pendingLine !== undefined) showCodeLine(editor, pendingLine)
})
onBeforeUnmount(() => {
  void save()
  editor?.destroy()
})

defineExpose({
  /** Reveals a line, numbered from 1. */
  show(line: number): void {
    if (editor === undefined) pendingLine = line
    else showCodeLine(editor, line)
  },
  /** Puts the original example into the editor, as an edit that the user can undo. */
  async restore(): Promise<void> {
    await workbench.changeExample()
    savedCode = await workbench.exampleCode()
    replaceCode(savedCode)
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
