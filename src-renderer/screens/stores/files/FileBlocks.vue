<script setup lang="ts">
import { computed, ref, useId, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableFileView } from '#tools/inspection/engines/engine'
import { numberOfFile, type FileBlock, type LevelRow } from './tree-layout'
import { useStatFormatters } from './use-stat-formatters'

/** Draws the SST files as a list box: arrow keys move, Enter opens. Blocks slide down after a flush or compaction. */
const { levels, chosen, keyAt } = defineProps<{
  levels: readonly LevelRow[]
  chosen: string | undefined
  /** The name of the file that has the key. */
  found: string | undefined
  /** The position of the search line on the key axis. */
  keyAt: number | undefined
}>()
const emit = defineEmits<{ choose: [name: string] }>()

const { t } = useI18n()
const { bytes } = useStatFormatters()
const id = useId()

const blocks = computed(() => levels.flatMap((level) => level.blocks))
const activeIndex = ref(0)
watch(
  () => chosen,
  (name) =>
    (activeIndex.value = Math.max(
      0,
      blocks.value.findIndex(({ file }) => file.name === name),
    )),
  { immediate: true },
)
const activeFile = computed(() => blocks.value[Math.min(activeIndex.value, blocks.value.length - 1)]?.file)

const styleOf = ({ left, width, top, height }: FileBlock) => ({
  left: `calc(${(left * 100).toFixed(3)}% + 1px)`,
  width: `calc(${(width * 100).toFixed(3)}% - 2px)`,
  top: `${top}px`,
  height: `${height}px`,
})
/** Returns the side of a block that must leave room for the search mark, if the line crosses it. */
function searchMarkSideOf({ left, width }: FileBlock): 'left' | 'right' | undefined {
  const relativePosition = keyAt === undefined ? -1 : (keyAt - left) / width
  return relativePosition < 0 || relativePosition > 1 ? undefined : relativePosition < 0.4 ? 'left' : 'right'
}
const nameOf = (file: TableFileView) => t('storage.file', { number: numberOfFile(file) })
function keysOf({ endNames }: TableFileView): string {
  const [from, to] = endNames.map((name) => name ?? t('storage.unknownTable'))
  return from === to ? (from ?? '') : t('storage.range', { from, to })
}
const describe = (file: TableFileView) =>
  t('storage.fileLabel', {
    file: nameOf(file),
    level: file.level,
    size: bytes(file.bytes),
    from: file.smallestText,
    to: file.largestText,
  })

function onKey(event: KeyboardEvent): void {
  const lastIndex = blocks.value.length - 1
  const currentIndex = Math.min(activeIndex.value, lastIndex)
  const targetsByKey: Readonly<Record<string, number>> = {
    ArrowRight: currentIndex + 1,
    ArrowDown: currentIndex + 1,
    ArrowLeft: currentIndex - 1,
    ArrowUp: currentIndex - 1,
    Home: 0,
    End: lastIndex,
  }
  const targetIndex = targetsByKey[event.key]
  if (targetIndex !== undefined) activeIndex.value = Math.min(lastIndex, Math.max(0, targetIndex))
  else if ((event.key === 'Enter' || event.key === ' ') && activeFile.value) emit('choose', activeFile.value.name)
  else return
  event.preventDefault()
}
</script>

<template>
  <TransitionGroup
    tag="div"
    name="block"
    class="blocks"
    role="listbox"
    tabindex="0"
    :aria-label="t('storage.files')"
    :aria-activedescendant="activeFile && `${id}-${activeFile.name}`"
    @keydown="onKey"
  >
    <div
      v-for="block in blocks"
      :id="`${id}-${block.file.name}`"
      :key="block.file.name"
      class="block column raised clipped small nowrap"
      :class="[
        searchMarkSideOf(block),
        {
          active: block.file.name === activeFile?.name,
          chosen: block.file.name === chosen,
          found: block.file.name === found,
        },
      ]"
      role="option"
      :aria-selected="block.file.name === chosen"
      :title="describe(block.file)"
      :style="styleOf(block)"
      @click="emit('choose', block.file.name)"
    >
      <p class="one-line">
        <strong>{{ nameOf(block.file) }}</strong> <span class="size quiet">{{ bytes(block.file.bytes) }}</span>
      </p>
      <span class="one-line quiet">{{ keysOf(block.file) }}</span>
    </div>
  </TransitionGroup>
</template>

<style scoped>
.blocks {
  top: 0;
  bottom: 0;
  outline: none;
  pointer-events: none;
}

.block {
  position: absolute;
  justify-content: center;
  min-width: 6px;
  padding: 0 12px;
  border-radius: var(--radius-large);
  container-type: inline-size;
  line-height: 17px;
  pointer-events: auto;
  transition: all calc(var(--motion) * 2.5);
}

.left {
  text-align: end;
}

.size {
  margin-left: var(--space-1);
}

@container (max-width: 100px) {
  .block span {
    display: none;
  }
}

@container (max-width: 34px) {
  .block strong {
    display: none;
  }
}

.block:hover {
  background: var(--color-hover);
}

.found,
.found:hover {
  background: var(--color-done-by-person-surface);
  box-shadow:
    0 0 0 2px var(--color-done-by-person),
    0 6px 18px color-mix(in srgb, var(--color-done-by-person) 22%, transparent);
}

.chosen {
  outline: 2px solid var(--color-accent);
  outline-offset: 2px;
}

.blocks:focus-visible .active {
  outline: 2px solid var(--color-text);
  outline-offset: 2px;
}

/* From the memory or the level above, and into the level below. */
.block-enter-from {
  opacity: 0;
  transform: translateY(-94px);
}

.block-leave-to {
  opacity: 0;
  transform: translateY(94px);
}
</style>
