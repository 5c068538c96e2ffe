<script setup lang="ts">
// The popover with the theme and language settings.

import { Settings2 } from '@lucide/vue'
import { PopoverContent, PopoverPortal, PopoverRoot, PopoverTrigger } from 'reka-ui'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import type { LanguagePreference, ThemePreference } from '#app/session/common/preference-choices'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'

const { t } = useI18n()
const preferences = usePreferencesStore()

const theme = computed<ThemePreference>({
  get: () => preferences.theme,
  set: (choice) => void preferences.change({ theme: choice }),
})
const language = computed<LanguagePreference>({
  get: () => preferences.language,
  set: (choice) => void preferences.change({ language: choice }),
})
const themeOptions = computed(() => [
  { value: 'system' as const, label: t('settings.system') },
  { value: 'light' as const, label: t('settings.light') },
  { value: 'dark' as const, label: t('settings.dark') },
])
const languageOptions = computed(() => [
  { value: 'system' as const, label: t('settings.system') },
  // The names are not translated, so that users can find their own language.
  { value: 'en' as const, label: 'English', lang: 'en' },
  { value: 'zh-CN' as const, label: '中文', lang: 'zh-CN' },
])
</script>

<template>
  <PopoverRoot>
    <PopoverTrigger class="icon-button" :aria-label="t('settings.title')" :title="t('settings.title')">
      <Settings2 :size="16" aria-hidden="true" />
    </PopoverTrigger>
    <PopoverPortal>
      <PopoverContent
        class="menu settings"
        side="top"
        align="start"
        :side-offset="6"
        :collision-padding="8"
        :aria-label="t('settings.title')"
      >
        <div>
          <span aria-hidden="true">{{ t('settings.theme') }}</span>
          <SegmentedControl v-model="theme" :label="t('settings.theme')" :options="themeOptions" />
        </div>
        <div>
          <span aria-hidden="true">{{ t('settings.language') }}</span>
          <SegmentedControl v-model="language" :label="t('settings.language')" :options="languageOptions" />
        </div>
        <p v-if="preferences.error" role="status">
          {{ t('settings.notSaved', { why: errorMessageOf(t, preferences.error) }) }}
        </p>
        <RouterLink to="/system">{{ t('settings.about') }}</RouterLink>
      </PopoverContent>
    </PopoverPortal>
  </PopoverRoot>
</template>

<!-- Not scoped: the popover is attached to the end of the page. -->
<style>
.menu.settings {
  display: grid;
  gap: var(--space-3);
  padding: var(--space-4);
}

.settings div {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-4);
}

.settings p {
  color: var(--color-alarm);
}

.settings a {
  color: var(--color-accent);
}
</style>
