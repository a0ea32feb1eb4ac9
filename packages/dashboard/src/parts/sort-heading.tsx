import { sortAfterClick, type Sorting } from '../model/sorting.ts'
import { refine } from './route.ts'
import type { Column } from './table.tsx'

/** Returns the heading of a column that sorts its table. `first` is the result of its first click. */
export function sortHeading(
  title: string,
  current: Sorting,
  first: Sorting,
): Pick<Column<unknown>, 'heading' | 'sorted'> {
  const sort = (): void => refine({ sort: sortAfterClick(current, first) })
  return {
    heading: <button onClick={sort}>{title}</button>,
    sorted: current.column === first.column ? current.direction : undefined,
  }
}
