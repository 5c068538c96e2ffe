<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableForm } from '../../../services/table-draft-store'
import { formProblems } from '../../../services/table-draft-store'
import TextField from '../../../ui/TextField.vue'
import { problemsByPath } from '../../data/new-table/draft-problems'
import EngineCards from '../../data/new-table/EngineCards.vue'
import RegionFields from '../../data/new-table/RegionFields.vue'
import { useReplicaCounts } from '../../data/new-table/use-replica-counts'

/** The fields of the form on Data that change the steps of a creation: name, regions and engine. */
const form = defineModel<TableForm>({ required: true })

const { t } = useI18n()
const replicas = useReplicaCounts(form.value)
const problemOf = computed(() => problemsByPath(t, formProblems(form.value)))
</script>

<template>
  <div class="fields stack gap-3">
    <TextField v-model="form.name" :label="t('newTable.form.name')" :error="problemOf('name')" required />
    <RegionFields v-model="form" :replicas="replicas.planned.value" :problem="problemOf('partitions')" />
    <EngineCards v-model="form" :raft-replicas="replicas.ofRaft.value" />
  </div>
</template>
