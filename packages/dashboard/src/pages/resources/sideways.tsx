import { useRef, type ReactNode } from 'react'
import type { Column } from '../../parts/table.tsx'

/** The width of the column of checkboxes. */
const TICK_WIDTH = '2.1rem'

/**
 * Lets a wide table scroll sideways. Its own scroll bar would be below the last row, so a second
 * bar sticks to the bottom of the window.
 */
export function Sideways<Row>(props: {
  readonly columns: readonly Column<Row>[]
  readonly children: ReactNode
}): ReactNode {
  const table = useRef<HTMLDivElement>(null)
  const bar = useRef<HTMLDivElement>(null)
  const widths = [TICK_WIDTH, ...props.columns.map(({ width }) => width)]
  return (
    <div className="sideways">
      <div ref={table} onScroll={() => follow(table.current, bar.current)}>
        {props.children}
      </div>
      <div ref={bar} aria-hidden tabIndex={-1} onScroll={() => follow(bar.current, table.current)}>
        <div style={{ width: `calc(${widths.join(' + ')})` }} />
      </div>
    </div>
  )
}

/** The positions that `follow` has set. Copying such a position back would end a smooth scroll. */
const copied = new WeakMap<Element, number>()

function follow(leader: Element | null, follower: Element | null): void {
  if (!leader || !follower || copied.get(leader) === leader.scrollLeft) return
  copied.delete(leader)
  follower.scrollLeft = leader.scrollLeft
  copied.set(follower, follower.scrollLeft)
}
