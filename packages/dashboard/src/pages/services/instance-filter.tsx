/**
 * The filter of the list of services, and of the page of a service.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { completionsOf, typedOf, type InstanceQuery } from '../../model/instance-query.ts'
import { Suggestions, TextInput } from '../../parts/fields.tsx'
import { refine, route } from '../../parts/route.ts'

interface InstanceFilterProps {
  readonly label: string
  /** The words that the filter suggests. */
  readonly known: readonly string[]
}

const EXAMPLES = 'tag:blue version:1.4 meta:team=shop'

export function InstanceFilter({ label, known }: InstanceFilterProps): ReactNode {
  const typed = typedOf(route.use().params)
  const completions = completionsOf(typed, known)
  return (
    <>
      <TextInput
        type="search"
        className="instance-filter"
        aria-label={label}
        placeholder={`${label}, e.g. tag:blue version:1.4`}
        title={`Plain words match any text in a row. To select instances exactly, write ${EXAMPLES}.`}
        // Attach the list only if it has entries: with a list, the arrow keys no longer move to the
        // table's rows.
        list={completions.length > 0 ? 'completions' : undefined}
        value={typed}
        onChange={(q) => refine({ q, tag: '', version: '', meta: '' })}
      />
      <Suggestions id="completions" of={completions} />
    </>
  )
}

export function QueryHint({ unfinished }: Pick<InstanceQuery, 'unfinished'>): ReactNode {
  return (
    <small role="status">
      {unfinished && `Write metadata as meta:KEY=VALUE; “${unfinished}” has no effect yet.`}
    </small>
  )
}
