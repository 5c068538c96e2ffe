<script setup lang="ts">
import EnvelopeDrawing from './EnvelopeDrawing.vue'
import StoreDrawing from './StoreDrawing.vue'

/** The picture on the card of a lesson. Unknown lessons show three stores. */
defineProps<{ lessonId: string; you: string }>()

/** The logs of three stores; the last one lacks entries. */
const logs = [1, 2, 3].map((ordinal) => ({
  ordinal,
  y: ordinal * 34 - 16,
  entries: [0, 1, 2, 3, 4].map((index) => ({ x: 96 + index * 24, isMissing: ordinal === 3 && index > 1 })),
}))
/** The logs of two stores in an election. The second asks for votes, but lacks entries. */
const candidates = [
  { ordinal: 2, y: 26, length: 5 },
  { ordinal: 3, y: 78, length: 3 },
]
/** Files of an LSM tree; the row is in one of them. */
const files = [
  { x: 105, y: 16, width: 60 },
  { x: 84, y: 42, width: 48 },
  { x: 140, y: 42, width: 48 },
  { x: 60, y: 68, width: 46 },
  { x: 112, y: 68, width: 46, hasRow: true },
  { x: 164, y: 68, width: 46 },
]
</script>

<template>
  <svg viewBox="0 0 270 104" aria-hidden="true">
    <template v-if="lessonId === 'inside-a-store'">
      <StoreDrawing :ordinal="1" :x="52" :y="52" />
      <rect v-for="y in [14, 42]" :key="y" class="region one" x="84" :y width="102" height="20" rx="6" />
      <rect class="found" x="84" y="70" width="102" height="20" rx="6" />
      <path class="own" d="M135 6V80m-4.5-4.5 4.5 4.5 4.5-4.5" />
    </template>
    <template v-else-if="lessonId === 'three-engines'">
      <rect v-for="y in [16, 30, 44]" :key="y" class="region one" x="52" :y width="46" height="10" rx="4" />
      <rect class="region one" x="112" y="16" width="46" height="38" rx="7" />
      <rect class="region whole" x="172" y="16" width="46" height="38" rx="7" />
      <text x="75" y="71">Raft</text>
      <text x="135" y="71">Rocks</text>
      <text x="195" y="71">Mem</text>
    </template>
    <template v-else-if="lessonId === 'a-table-is-born'">
      <rect class="missing" x="44" y="28" width="44" height="32" rx="7" />
      <path class="quiet" d="M94 44h12m-4-4 4 4-4 4M164 44h12m-4-4 4 4-4 4" />
      <rect class="region one" x="113" y="28" width="44" height="32" rx="7" />
      <path class="quiet" d="M122 38h26M122 44h26M122 50h26" />
      <rect class="region whole" x="182" y="28" width="44" height="32" rx="7" />
      <path class="lost" d="m199 39 10 10m0-10-10 10" />
    </template>
    <template v-else-if="lessonId === 'one-write'">
      <!-- The card's button is below S3. -->
      <path class="quiet" d="M74 46H118" />
      <path class="own" d="M152 46C176 46 176 23 200 23M152 46C176 46 176 69 200 69" />
      <circle class="you" cx="58" cy="46" r="14" />
      <text class="you-name" x="58" y="50">{{ you }}</text>
      <StoreDrawing :ordinal="1" :x="135" :y="46" />
      <StoreDrawing :ordinal="2" :x="217" :y="23" />
      <StoreDrawing :ordinal="3" :x="217" :y="69" />
      <EnvelopeDrawing :x="177" :y="32" />
      <EnvelopeDrawing :x="177" :y="60" />
    </template>
    <template v-else-if="lessonId === 'choose-a-leader'">
      <StoreDrawing :ordinal="1" :x="135" :y="30" is-down />
      <path class="vote" d="M161 76H109" />
      <StoreDrawing :ordinal="2" :x="92" :y="76" is-leader />
      <StoreDrawing :ordinal="3" :x="178" :y="76" />
      <rect class="yes" x="124" y="65" width="26" height="21" rx="10" />
      <path class="check" d="m132 76 3.5 3.5 6.5-7" />
    </template>
    <template v-else-if="lessonId === 'two-of-three'">
      <StoreDrawing :ordinal="1" :x="80" :y="52" />
      <StoreDrawing :ordinal="2" :x="135" :y="52" />
      <StoreDrawing :ordinal="3" :x="190" :y="52" is-down />
      <g v-for="x in [95, 150]" :key="x">
        <circle class="sound" :cx="x" cy="39" r="7.5" />
        <path class="sound-check" :d="`m${x - 3.2} 39 2.3 2.4 4.2-4.6`" />
      </g>
    </template>
    <template v-else-if="lessonId === 'catch-up'">
      <g v-for="{ ordinal, y, entries } in logs" :key="ordinal">
        <StoreDrawing :ordinal :x="66" :y />
        <rect
          v-for="{ x, isMissing } in entries"
          :key="x"
          :class="isMissing ? 'missing' : 'entry'"
          :x
          :y="y - 8"
          width="20"
          height="16"
          rx="4"
        />
      </g>
    </template>
    <template v-else-if="lessonId === 'did-my-write-succeed'">
      <circle class="you" cx="72" cy="52" r="14" />
      <text class="you-name" x="72" y="56">{{ you }}</text>
      <path class="own" d="M90 46H178" />
      <path class="quiet dotted" d="M178 60H148" />
      <StoreDrawing :ordinal="1" :x="197" :y="52" is-down />
      <circle class="question" cx="124" cy="61" r="11" />
      <text x="124" y="66" class="large">?</text>
    </template>
    <template v-else-if="lessonId === 'no-stale-reads'">
      <StoreDrawing :ordinal="1" :x="92" :y="40" is-leader />
      <StoreDrawing :ordinal="2" :x="178" :y="40" />
      <path class="own" d="M92 90V66m-5 5 5-5 5 5" />
      <path class="quiet" d="M178 90V66m-8 18 16-12" />
    </template>
    <template v-else-if="lessonId === 'stale-epochs'">
      <rect class="region one" x="45" y="24" width="180" height="20" rx="6" />
      <text x="135" y="38">1</text>
      <path class="quiet" d="M90 50V58M180 50V58" />
      <rect class="region one" x="45" y="64" width="87" height="20" rx="6" />
      <rect class="region two" x="138" y="64" width="87" height="20" rx="6" />
      <text x="88" y="78">2</text>
      <text x="181" y="78">2</text>
    </template>
    <template v-else-if="lessonId === 'inside-the-engine'">
      <rect
        v-for="{ x, y, width, hasRow } in files"
        :key="`${x} ${y}`"
        :class="hasRow ? 'found' : 'entry'"
        :x
        :y
        :width
        height="16"
        rx="4"
      />
      <path class="own" d="M135 6V70" />
      <circle class="table-row" cx="135" cy="76" r="4" />
    </template>
    <template v-else-if="lessonId === 'split-a-region'">
      <g v-for="ordinal in [1, 2, 3]" :key="ordinal">
        <StoreDrawing :ordinal :x="66" :y="ordinal * 34 - 16" />
        <rect class="region one" x="96" :y="ordinal * 34 - 24" :width="ordinal === 3 ? 114 : 54" height="16" rx="4" />
        <rect v-if="ordinal !== 3" class="region two" x="156" :y="ordinal * 34 - 24" width="54" height="16" rx="4" />
      </g>
    </template>
    <template v-else-if="lessonId === 'move-a-replica'">
      <StoreDrawing :ordinal="1" :x="62" :y="30" />
      <StoreDrawing :ordinal="2" :x="117" :y="30" />
      <StoreDrawing :ordinal="3" :x="172" :y="30" is-down />
      <path class="own" d="M172 50C172 72 188 76 198 76m-5-5 5 5-5 5" />
      <StoreDrawing :ordinal="4" :x="222" :y="76" />
    </template>
    <template v-else-if="lessonId === 'all-or-nothing'">
      <rect class="whole" x="40" y="18" width="190" height="68" rx="10" />
      <rect class="found" x="58" y="36" width="62" height="32" rx="6" />
      <text x="89" y="56">70</text>
      <path class="own" d="M126 52H144m-5-5 5 5-5 5" />
      <rect class="found" x="150" y="36" width="62" height="32" rx="6" />
      <text x="181" y="56">30</text>
    </template>
    <template v-else-if="lessonId === 'two-transfers'">
      <rect class="found" x="104" y="36" width="62" height="32" rx="6" />
      <text x="135" y="56">100</text>
      <circle class="you" cx="50" cy="52" r="14" />
      <text class="you-name" x="50" y="56">1</text>
      <path class="own" d="M70 52H96m-5-5 5 5-5 5" />
      <circle class="you" cx="220" cy="52" r="14" />
      <text class="you-name" x="220" y="56">2</text>
      <path class="own" d="M200 52H174m5-5-5 5 5 5" />
    </template>
    <template v-else-if="lessonId === 'confirmed-too-early'">
      <path class="quiet" d="M40 62H214" />
      <path class="lost" d="m208 56 12 12m0-12-12 12" />
      <path class="own" d="M206 46C190 18 118 18 104 46m-2-9 2 9 9-3M104 62C124 62 122 88 144 88H214" />
      <circle class="table-row" cx="104" cy="62" r="5" />
    </template>
    <template v-else-if="lessonId === 'two-candidates'">
      <StoreDrawing :ordinal="1" :x="135" :y="28" is-down />
      <StoreDrawing :ordinal="2" :x="82" :y="72" />
      <StoreDrawing :ordinal="3" :x="188" :y="72" />
      <text x="135" y="77" class="large">1 : 1</text>
    </template>
    <template v-else-if="lessonId === 'memory-and-disk'">
      <rect class="missing" x="75" y="14" width="120" height="28" rx="6" />
      <path class="own" d="M135 68V50m-5 5 5-5 5 5" />
      <rect v-for="x in [75, 100, 125, 150]" :key="x" class="entry" :x y="74" width="20" height="16" rx="4" />
      <rect class="found" x="175" y="74" width="20" height="16" rx="4" />
    </template>
    <template v-else-if="lessonId === 'who-can-win'">
      <g v-for="{ ordinal, y, length } in candidates" :key="ordinal">
        <StoreDrawing :ordinal :x="66" :y />
        <rect v-for="at in length" :key="at" class="entry" :x="72 + at * 24" :y="y - 8" width="20" height="16" rx="4" />
      </g>
      <path class="lost" d="m61 47 10 10m0-10-10 10" />
    </template>
    <template v-else-if="lessonId === 'earlier-terms'">
      <g v-for="y in [30, 74]" :key="y">
        <StoreDrawing :ordinal="y === 30 ? 2 : 3" :x="66" :y />
        <rect v-for="x in [96, 132]" :key="x" class="entry" :x :y="y - 11" width="30" height="22" rx="5" />
        <rect :class="y === 30 ? 'missing' : 'found'" x="168" :y="y - 11" width="30" height="22" rx="5" />
        <text x="183" :y="y + 4">{{ y === 30 ? 3 : 4 }}</text>
      </g>
      <path class="own" d="M183 60V45m-4 4 4-4 4 4" />
    </template>
    <template v-else>
      <StoreDrawing :ordinal="1" :x="80" :y="52" />
      <StoreDrawing :ordinal="2" :x="135" :y="52" />
      <StoreDrawing :ordinal="3" :x="190" :y="52" />
    </template>
  </svg>
</template>

<style scoped>
path {
  fill: none;
  stroke: var(--color-text);
  stroke-linecap: round;
  stroke-linejoin: round;
  stroke-width: 2;
}

text {
  fill: var(--color-text);
  font-size: 11px;
  font-weight: 600;
  text-anchor: middle;
}

.large {
  font-size: 14px;
}

.quiet {
  stroke: var(--color-line-strong);
  stroke-opacity: 0.5;
}

.dotted {
  stroke-dasharray: 0.1 6;
}

.own {
  stroke: var(--color-done-by-person);
}

.you,
.found {
  fill: var(--color-done-by-person-surface);
}

.you-name {
  fill: var(--color-done-by-person);
}

.vote {
  stroke: var(--color-store-3);
}

.yes,
.question {
  fill: var(--color-surface);
  stroke: var(--color-store-3);
  stroke-width: 1.5;
}

.question {
  stroke: var(--color-line-strong);
}

.sound {
  fill: var(--color-text);
}

.sound-check {
  stroke: var(--color-surface);
}

.entry {
  fill: var(--color-term-1);
}

.missing,
.found {
  stroke: var(--color-done-by-person);
  stroke-width: 1.5;
}

.missing {
  fill: none;
  stroke-dasharray: 3 3;
}

.table-row {
  fill: var(--color-done-by-person);
}

.lost {
  stroke: var(--color-alarm);
}

.region {
  stroke-width: 1.8;
}

.whole {
  fill: none;
  stroke: var(--color-line-strong);
  stroke-dasharray: 5 4;
}

.one {
  fill: var(--color-store-1-soft);
  stroke: var(--color-store-1);
}

.two {
  fill: var(--color-store-2-soft);
  stroke: var(--color-store-2);
}
</style>
