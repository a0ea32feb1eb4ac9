/**
 * The fields that select instances by tag, version and metadata. The node does the matching.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { wordsOf, type TypedFilters } from '../../model/filter.ts'
import { Suggestions } from '../../parts/fields.tsx'
import { refine, route } from '../../parts/route.ts'

const FIELDS = [
  ['tag', 'Tags', 'blue canary'],
  ['version', 'Version', '1.4.2'],
  ['meta', 'Metadata', 'team=shop'],
] as const
const SUGGESTIONS_MAX = 200

export function InstanceFilters({
  known,
}: {
  /** The values that each field suggests. */
  readonly known: Readonly<Partial<Record<keyof TypedFilters, readonly string[]>>>
}): ReactNode {
  const { params } = route.use()
  const unfinished = wordsOf(params.meta ?? '').find((word) => word.indexOf('=') < 1)
  return (
    <div className="instance-filters" role="group" aria-label="Only instances with">
      {FIELDS.map(([param, label, example]) => (
        <label key={param}>
          {label}
          <input
            type="search"
            list={`known-${param}`}
            placeholder={`e.g. ${example}`}
            autoCapitalize="off"
            value={params[param] ?? ''}
            onChange={({ target }) => refine({ [param]: target.value })}
          />
          <Suggestions
            id={`known-${param}`}
            of={[...new Set(known[param])].slice(0, SUGGESTIONS_MAX)}
          />
        </label>
      ))}
      <small role="status">
        {unfinished && `Write metadata as KEY=VALUE; “${unfinished}” has no effect yet.`}
      </small>
    </div>
  )
}
