const textsOf = (selector: string): string[] =>
  [...document.querySelectorAll<HTMLElement>(selector)].flatMap((each) =>
    each.checkVisibility() ? each.innerText.replaceAll(/\s+/g, ' ').trim() : [],
  )

/** Reads what the page shows, and the views that it offers, each as `SCREEN VIEW`. */
export function readView() {
  const [, screen = ''] = location.hash.split(/[/?]/)
  const switches = [...document.querySelectorAll('main [role=radiogroup]')].filter(
    (group) => group.closest('.title-row, header.title') !== null && !group.matches('.stores'),
  )
  const switched = switches.flatMap((group) => [...group.querySelectorAll('input')].map(({ value }) => value))
  const linked = [...document.querySelectorAll<HTMLAnchorElement>('a[href^="#/"]')].flatMap(
    ({ hash }) => /^#\/(\w+).*[?&]view=([\w-]+)/.exec(hash)?.slice(1).join(' ') ?? [],
  )
  return {
    screen,
    text: textsOf('main').join(' '),
    inspector: textsOf('.inspector').join(' '),
    panel: textsOf('.bottom-panel .body').join(' '),
    panelTabs: textsOf('.bottom-panel [role=tab] > :first-child'),
    isLoading: textsOf('.loading-note').length > 0,
    errors: textsOf('.error-card, .failure[role=alert]'),
    overflowingBadges: [...document.querySelectorAll<HTMLElement>('.store-mark')].flatMap((badge) =>
      badge.scrollWidth > badge.clientWidth ? badge.innerText : [],
    ),
    // Numbers choose a period of time, and no view.
    offered: [...switched.flatMap((value) => (/^\d+$/.test(value) ? [] : `${screen} ${value}`)), ...linked],
  }
}

export type ShownView = ReturnType<typeof readView>
