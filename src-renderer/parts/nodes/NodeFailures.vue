<script setup lang="ts">
// Shows an error card for each failed node, with a button that starts the node again.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { ownNodeNames } from '#database/model/node-names'
import { shortNodeName } from '#database/model/node-number'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import ErrorCard from '../notices/ErrorCard.vue'

const { t } = useI18n()
const session = useSessionStore()
const control = useNodeControlStore()

const failures = computed(() =>
  (session.view?.nodes ?? []).flatMap((node) =>
    node.state === 'failed' && node.lastError !== undefined ? [{ node, error: node.lastError }] : [],
  ),
)
</script>

<template>
  <section v-if="failures.length > 0" class="stack gap-2" :aria-label="t('cluster.failures')">
    <ErrorCard
      v-for="{ node, error } in failures"
      :key="node.nodeId"
      :description="{
        what: t('cluster.failed', { node: shortNodeName(node.name) }),
        where: `${shortNodeName(node.name)}, ${node.serverAddress}`,
        why: error.text ?? error.message,
        next: t('cluster.failedNext', { folder: node.directory }),
      }"
      :error
      :names="ownNodeNames"
    >
      <ActionButton @click="control.runNodeAction('start', node.nodeId)">{{ t('cluster.action.start') }}</ActionButton>
    </ErrorCard>
  </section>
</template>
