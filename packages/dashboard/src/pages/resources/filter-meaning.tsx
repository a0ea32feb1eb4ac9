import type { ReactNode } from 'react'
import { meaningOf, type RowFilter } from '../../model/inventory/row-filter.ts'
import { number } from '../../parts/text.tsx'

/** Says how a filter was understood, and names the values of its conditions that no row has. */
export function FilterMeaning(props: {
  readonly filter: RowFilter
  /** True if the page has not read all rows. */
  readonly isCut: boolean
}): ReactNode {
  const { filter, isCut } = props
  const { missing, cautions } = filter
  const meaning = meaningOf(filter)
  return (
    <div aria-live="polite">
      {meaning && <p className="soft filter-meaning">{meaning}</p>}
      {cautions.map((caution) => (
        <p key={caution} className="caution filter-meaning">
          {caution}
        </p>
      ))}
      {missing.length > 0 && (
        <p className="caution filter-meaning" tabIndex={0}>
          <b>
            {number(missing.length)} not found{isCut && ' in the rows that the page has read'}:
          </b>{' '}
          {missing.join(', ')}
        </p>
      )}
    </div>
  )
}
