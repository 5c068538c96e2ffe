import { onTestFinished } from 'vitest'
import { h, nextTick, ref, shallowRef, type Plugin } from 'vue'
import type {
  DiagramLink,
  DiagramMessageView,
  DiagramRequest,
  DiagramStore,
} from '#renderer/parts/diagram/diagram-view'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import { logColumns } from '#renderer/parts/diagram/log-columns'
import StoreCard from '#renderer/parts/diagram/StoreCard.vue'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import LabScreen from '#renderer/screens/lab/LabScreen.vue'
import OpenRunDialog from '#renderer/screens/lab/OpenRunDialog.vue'
import BranchList from '#renderer/screens/lab/tabs/BranchList.vue'
import TimeBar from '#renderer/screens/lab/TimeBar.vue'
import ActionButton from '#renderer/ui/ActionButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import ContextMenu from '#renderer/ui/overlays/ContextMenu.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { Said } from '../claim'
import { LightApp, nothing, stub, type Replacements } from '../light-app'

/** In px. */
const CARD_WIDTH = 400

/** The properties of the stage. */
export interface Stage {
  readonly stores: readonly DiagramStore[]
  readonly replicas: Parameters<typeof logColumns>[0]
  readonly links: readonly DiagramLink[]
  readonly messages: readonly DiagramMessageView[]
  readonly request: DiagramRequest | undefined
}

/** The texts of a card. */
export interface CardTexts {
  /** The text outside the tiles. */
  readonly text: string
  /** `number`: below the tile. Only some have one. */
  readonly tiles: ReadonlyArray<{ readonly text: string; readonly label: string; readonly number: string }>
  /** The marked parts: `status`, `row`, or such as `entry 3`. */
  readonly marks: readonly string[]
}

function textOutsideTiles(card: Element): string {
  const copy = card.cloneNode(true) as Element
  for (const tile of copy.querySelectorAll('li')) tile.remove()
  return copy.textContent
}

export const textsOf = (card: Element): CardTexts => ({
  text: textOutsideTiles(card),
  tiles: [...card.getElementsByTagName('li')].map((tile) => ({
    text: tile.textContent,
    label: tile.getAttribute('aria-label') ?? '',
    number: tile.lastElementChild?.textContent ?? '',
  })),
  marks: [...card.querySelectorAll('[data-marked]')].map((part) => {
    if (part.matches('.entry')) return `entry ${part.closest('li')?.lastElementChild?.textContent}`
    return part.matches('.engine') ? 'row' : 'status'
  }),
})

/**
 * The Lab's screen, cheap enough for thousands of moments. It draws panels only on request, and a card only if none has looked like it.
 * Everything else of the stage is read from its properties.
 */
export class LightLab {
  readonly root: HTMLElement
  /** The side panel, the menus at the top, and the time bar. */
  readonly hasPanels = ref(true)
  /** The last properties of components. */
  readonly props = new Map<unknown, Said>()
  /** By label. */
  readonly menus = new Map<unknown, readonly MenuItem[]>()
  readonly #unseen = shallowRef<readonly object[]>([])
  readonly #cards = new Map<string, CardTexts>()

  /** Call it in a test. */
  constructor(plugin: Plugin) {
    const cards = stub(() =>
      h(
        'footer',
        this.#unseen.value.map((props) => h(StoreCard, props as never)),
      ),
    )
    const light = new LightApp(() => [h(LabScreen), h(cards)], this.#replacements())
    this.root = light.root
    light.app.use(plugin).mount(light.root)
    onTestFinished(() => {
      light.close()
    })
  }

  get stage(): Stage {
    return this.props.get(LiveDiagram) as unknown as Stage
  }

  /** The texts of the cards of all stores on the stage. */
  async cards(): Promise<readonly CardTexts[]> {
    const columns = logColumns(this.stage.replicas, CARD_WIDTH)
    const all = this.stage.stores.map(({ card }) => {
      // A card shows none of these.
      const replica = card.replica && {
        ...card.replica,
        at: 0,
        atMs: 0,
        regionId: 0,
        event: 0,
        followers: 0,
        voterIds: 0,
        leaderId: 0,
      }
      const key = JSON.stringify([{ ...card, replica, actions: 0 }, columns])
      return { key, props: { ...card, columns, ownIndex: undefined, group: undefined } }
    })
    const unseen = all.filter(({ key }) => !this.#cards.has(key))
    if (unseen.length > 0) {
      this.#unseen.value = unseen.map(({ props }) => props)
      await nextTick()
      const drawn = this.root.lastElementChild!.children
      for (const [place, { key }] of unseen.entries()) this.#cards.set(key, textsOf(drawn[place]!))
    }
    return all.map(({ key }) => this.#cards.get(key)!)
  }

  #replacements(): Replacements {
    const menu = stub(({ label, items }, { slots }) => {
      this.menus.set(label, items as readonly MenuItem[])
      return [String(label), slots['default']?.()]
    })
    const frame = stub((_props, { slots }) => {
      const panels = ['about', 'commands', 'aside'].map((name) => this.hasPanels.value && slots[name]?.())
      return [h('main', slots['default']?.()), h('aside', panels)]
    })
    return {
      leftOut: [ContextMenu, OpenRunDialog],
      stubs: [
        [ActionButton, stub((_props, { slots }) => h('button', slots['default']?.()))],
        [DropdownMenu, menu],
        [LiveDiagram, stub((_props, { slots }) => this.hasPanels.value && slots['default']?.())],
        [ScreenFrame, frame],
        [IconButton, stub(({ onClick }) => h('button', { class: 'icon', onClick }))],
        [ConfirmDialog, stub(({ text, open }) => open === true && h('dialog', String(text)))],
      ],
      replace: ([type, props, ...rest]) => {
        if (type === LiveDiagram || type === TimeBar || type === BranchList) this.props.set(type, props ?? {})
        return type === TimeBar && !this.hasPanels.value ? [nothing, props, ...rest] : undefined
      },
    }
  }
}
