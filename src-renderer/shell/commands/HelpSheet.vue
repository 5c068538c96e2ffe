<script setup lang="ts">
// The Help dialog: links to the documentation, and all keyboard shortcuts by group.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { allCommands } from '#renderer/services/commands/command-registry'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { keyBindingsOf } from '#renderer/services/commands/keyboard'
import { onMac } from '#renderer/services/commands/platform'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import HelpDocuments from './HelpDocuments.vue'

const open = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const groupOrder = ['go', 'view', 'file', 'edit', 'cluster', 'run', 'help'] as const
const groups = computed(() =>
  groupOrder.flatMap((group) => {
    const commands = allCommands().flatMap((command) => {
      const keys = keyBindingsOf(command).map((binding) => formatBinding(binding, onMac))
      return command.group === group && keys.length > 0 ? [{ id: command.id, title: command.title(), keys }] : []
    })
    return commands.length === 0 ? [] : [{ group, commands }]
  }),
)
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('command.help')" wide reading outlasts-cluster>
    <HelpDocuments @chosen="open = false" />
    <div class="help-sheet">
      <section v-for="{ group, commands } in groups" :key="group">
        <h3 class="small">{{ t(`command.group.${group}`) }}</h3>
        <dl>
          <div v-for="command in commands" :key="command.id" class="row gap-4 spread">
            <dt>{{ command.title }}</dt>
            <dd class="flex gap-1">
              <kbd v-for="keys in command.keys" :key="keys" class="mono nowrap quiet">{{ keys }}</kbd>
            </dd>
          </div>
        </dl>
      </section>
    </div>
  </ModalDialog>
</template>

<style scoped>
.help-sheet {
  columns: 2;
  column-gap: var(--space-8);
}

section {
  margin-bottom: var(--space-4);
  break-inside: avoid;
}

h3 {
  padding-bottom: var(--space-1);
  border-bottom: 1px solid var(--color-line);
}

dl div {
  min-height: 26px;
}

kbd {
  padding: 0 6px;
  border: 1px solid var(--color-line);
  border-radius: var(--radius-small);
  font-size: max(11px, var(--text-least));
}
</style>
