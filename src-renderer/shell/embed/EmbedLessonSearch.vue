<script setup lang="ts">
import { useLessonSearch } from '../../screens/learn/use-lesson-search'
import { useLessonStore } from '../../services/lesson-store'
import EmbedLessonWalk from './EmbedLessonWalk.vue'

/** The picture of a lesson about a search. */
const lesson = useLessonStore()
const { watched, search } = useLessonSearch(() => true)
</script>

<template>
  <EmbedLessonWalk v-if="watched && search" :search :is-compared="watched.isCompared" :has-steps="!lesson.isGuessing" />
</template>
