<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { DiagramStore } from '#renderer/parts/diagram/diagram-view'
import { runAction } from '#renderer/services/commands/run-command'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { quoteWord } from '#tools/simulation/common/statements'
import { useLabMessages } from '../use-lab-messages'

/** The tab that injects a fault or a request at the cursor, which starts a new branch. */
const { tableName } = defineProps<{ stores: readonly DiagramStore[]; tableName: string }>()

const { t } = useI18n()
const lab = useLabStore()
const { actionLabel } = useLabMessages()

const actionsAtCursor = computed(() =>
  (lab.branch?.actions ?? []).filter((action) => action.event === lab.position.event).map(({ text }) => text),
)
/** Whether an action at the cursor can be omitted. That forks one event earlier, so one must exist. */
const canLeaveOut = computed(() => lab.position.event > (lab.branch?.firstEvent ?? 0))
const keyPath = computed(() => `${tableName}/${lab.draft.key.trim() || 'ada'}`)

function act(label: string, ...actions: readonly string[]): void {
  void runAction(label, () => lab.act(actions))
}

const writeRow = () => act(t('live.write'), `put ${quoteWord(keyPath.value)} ${quoteWord(lab.draft.value || '1')}`)

const hasVectors = computed(() =>
  lab.branch?.actions.some(({ text }) => text.startsWith(`vector-table ${quoteWord(tableName)} `)),
)
const point = computed(() => quoteWord(lab.draft.point.trim() || '1'))
const writeVector = () =>
  act(t('live.write'), `put-vector ${quoteWord(`${tableName}/${lab.draft.id.trim() || '1'}`)} at ${point.value}`)
const search = () => act(t('labRequests.search'), `search ${quoteWord(tableName)} for 3 near ${point.value}`)

function runStatement(): void {
  const statement = lab.draft.statement.trim()
  if (statement !== '') act(t('lab.tab.break'), statement)
}
</script>

<template>
  <div>
    <p class="quiet">{{ t('lab.breakText') }}</p>
    <template v-if="actionsAtCursor.length > 0">
      <h3>{{ t('lab.doneHere') }}</h3>
      <ul class="done">
        <li v-for="text in actionsAtCursor" :key="text" class="row gap-2 spread">
          {{ actionLabel(text) }}
          <ActionButton v-if="canLeaveOut" @click="act(t('lab.leaveOut'), `without ${text}`)">{{
            t('lab.leaveOut')
          }}</ActionButton>
        </li>
      </ul>
    </template>
    <h3>{{ t('lab.stores') }}</h3>
    <ul>
      <li v-for="{ storeId, card } in stores" :key="storeId">
        <DropdownMenu :label="t('live.actionsOf', { store: card.name })" :items="card.actions">
          <span>{{ card.name }}</span>
        </DropdownMenu>
      </li>
      <li>
        <ActionButton @click="act(t('lab.repairLinks'), 'reconnect')">{{ t('lab.repairLinks') }}</ActionButton>
      </li>
    </ul>
    <template v-if="hasVectors">
      <h3>{{ t('labRequests.vectors') }}</h3>
      <form @submit.prevent="writeVector">
        <p class="quiet">{{ t('labRequests.oneNumber') }}</p>
        <TextField v-model="lab.draft.id" :label="t('labRequests.id')" mono />
        <TextField v-model="lab.draft.point" :label="t('labRequests.point')" mono />
        <footer>
          <ActionButton @click="writeVector">{{ t('live.write') }}</ActionButton>
          <ActionButton @click="search">{{ t('labRequests.search') }}</ActionButton>
        </footer>
      </form>
    </template>
    <template v-else-if="tableName">
      <h3>{{ t('lab.requests') }}</h3>
      <form @submit.prevent="writeRow">
        <TextField v-model="lab.draft.key" :label="t('lab.key')" mono />
        <TextField v-model="lab.draft.value" :label="t('lab.value')" mono />
        <footer>
          <ActionButton @click="writeRow">{{ t('live.write') }}</ActionButton>
          <ActionButton @click="act(t('live.read'), `get ${quoteWord(keyPath)}`)">{{ t('live.read') }}</ActionButton>
        </footer>
      </form>
    </template>
    <h3>{{ t('lab.anyAction') }}</h3>
    <form @submit.prevent="runStatement">
      <TextField v-model="lab.draft.statement" :label="t('lab.statement')" mono placeholder="clock S1 0.9" />
      <footer>
        <ActionButton @click="runStatement">{{ t('lab.doIt') }}</ActionButton>
        <slot />
      </footer>
    </form>
  </div>
</template>

<style scoped>
h3 {
  margin: 18px 0 8px;
  font-weight: 620;
}

ul,
footer {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
  padding: 0;
  list-style: none;
}

.done li {
  flex: 1 1 100%;
}

li :deep(.menu-button) {
  min-width: 44px;
  height: 32px;
  background: var(--color-hover);
}

form {
  display: grid;
  gap: 10px;
}
</style>
