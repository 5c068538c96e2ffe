import { h, type ComponentPublicInstance, type VNodeChild } from 'vue'
import StoreCard from '#renderer/parts/diagram/StoreCard.vue'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import AddStoreButton from '#renderer/parts/nodes/AddStoreButton.vue'
import LessonRanges from '#renderer/screens/live/LessonRanges.vue'
import ContextMenu from '#renderer/ui/overlays/ContextMenu.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { Said } from '../claim'
import { LightApp, stub } from '../light-app'

/** Vue's patch flag for a component that is drawn again only if a property has changed. */
const FULL_PROPS = 16

const textOf = (items: unknown = []) =>
  (items as readonly MenuItem[]).map(({ label, disabledReason = '' }) => label + disabledReason).join()

const frame = stub((_props, { slots }) => ['commands', 'default', 'aside'].map((name) => slots[name]?.()))
const openMenu = stub(({ label, items }, { slots }) => [
  slots['default']?.(),
  h('menu', { title: label }, textOf(items)),
])

/** The slot of a link only repeats its label, and would have to be drawn again with each heartbeat. */
const linkMenu = stub(({ label, items }) => h('menu', { title: label }, textOf(items)))
const isLink = (type: unknown, key: unknown) => type === ContextMenu && /^\d+-\d+$/.test(String(key))

/** Draws Live with all menus open. */
export class LightLive {
  readonly light: LightApp
  readonly #mounted = new Map<unknown, ComponentPublicInstance>()
  readonly #cards = new Map<unknown, { readonly json: string; readonly props: Said }>()
  #hasChanged = true

  constructor(render: () => VNodeChild) {
    this.light = new LightApp(render, {
      // They use no texts of Live, or repeat its headlines.
      leftOut: [LessonRanges, AddStoreButton],
      stubs: [
        [ContextMenu, openMenu],
        [DropdownMenu, openMenu],
        [ScreenFrame, frame],
      ],
      replace: ([type, props, ...rest]) => {
        if (isLink(type, props?.key)) return [linkMenu, props, null, FULL_PROPS]
        return type === StoreCard ? [type, this.#sameIfEqual(props ?? {}), ...rest] : undefined
      },
    })
    const note = (instance: ComponentPublicInstance) => {
      this.#hasChanged = true
      this.#mounted.set(instance.$.type, instance)
    }
    function rendered(this: ComponentPublicInstance): void {
      note(this)
    }
    this.light.app.mixin({ mounted: rendered, updated: rendered })
  }

  /** Whether something was rendered since the last call. */
  takeChange(): boolean {
    const hasChanged = this.#hasChanged
    this.#hasChanged = false
    return hasChanged
  }

  /** The properties of the last instance of a component. */
  propsOf(component: unknown): object | undefined {
    return this.#mounted.get(component)?.$props
  }

  /** Each moment makes new objects for all cards, but most of them look as before. */
  #sameIfEqual(given: Said): Said {
    const replica = given['replica'] && {
      ...(given['replica'] as object),
      atMs: 0,
      silentMs: 0,
      heartbeats: 0,
      event: 0,
    }
    const json = JSON.stringify({ ...given, replica })
    const last = this.#cards.get(given['key'])
    if (last?.json === json) return last.props
    this.#cards.set(given['key'], { json, props: given })
    return given
  }
}
