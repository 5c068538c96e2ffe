import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { StageEvent } from '#database/tracing/stage-event'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { useSteppingActions } from '#renderer/services/tracing-control'
import { conditionOfStage, plainBreakpointAt } from './breakpoints/breakpoint-draft'

/** Returns the breakpoint that pauses every request at this stage on its node, if there is one. */
export function useBreakpointAt(getStage: () => StageEvent | undefined) {
  const tracing = useTracingStore()
  return computed(() => {
    const event = getStage()
    return event && plainBreakpointAt(tracing.state?.breakpoints ?? [], event)
  })
}

/** Registers the F9 command, which toggles the breakpoint at a stage. */
export function provideBreakpointCommand(getStage: () => StageEvent | undefined): void {
  const { t } = useI18n()
  const actions = useSteppingActions()
  const existingBreakpoint = useBreakpointAt(getStage)

  async function toggleBreakpoint(): Promise<void> {
    const event = getStage()
    if (event === undefined) return
    if (existingBreakpoint.value !== undefined) return actions.removeBreakpoint(existingBreakpoint.value.breakpointId)
    const { stage: name, nodeId } = event
    const condition = conditionOfStage(event)
    const noFilters = { regionId: undefined, operation: undefined, keys: undefined, messageType: undefined }
    await actions.addBreakpoint({ isEnabled: true, stage: name, nodeId, ...noFilters, condition, hitCount: 1 })
  }

  provideCommands([
    {
      id: 'tracing.breakpoint',
      title: () => t('tracing.command.breakpoint'),
      group: 'run',
      keys: ['F9'],
      unavailable: () => (getStage() === undefined ? t('tracing.reason.noStage') : undefined),
      run: toggleBreakpoint,
    },
  ])
}
