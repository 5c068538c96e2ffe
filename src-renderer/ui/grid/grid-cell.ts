import type { FunctionalComponent, Slot } from 'vue'

/** Calls a cell's slot from the row, so that its changes redraw this row only. */
export const GridCell: FunctionalComponent<{ draw: Slot | undefined; row: unknown }> = ({ draw, row }) =>
  draw?.({ row })
GridCell.props = ['draw', 'row']
