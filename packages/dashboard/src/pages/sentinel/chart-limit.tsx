/**
 * The button that adds a limit from a chart. A chart has the name from Sentinel's log, but a rule
 * needs the name that the application uses.
 *
 * @module
 */

import type { SentinelRules } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { readLatest, readResources } from '../../live/sentinel.ts'
import { namesLoggedAs } from '../../model/activity.ts'
import { resourceOf } from '../../model/rule-form.ts'
import { LoadedAction } from '../../parts/action.tsx'
import { quoted } from '../../parts/text.tsx'
import { editorFor } from './editor.tsx'

interface ChartLimitProps {
  readonly app: string
  /** The name of the chart. */
  readonly resource: string
}

interface ChoiceProps {
  readonly base: SentinelRules
  readonly names: readonly string[]
}

export function ChartLimit({ app, resource }: ChartLimitProps): ReactNode {
  const load = async (): Promise<ReactNode> => {
    const base = await readLatest({ app, kind: 'flow' })
    if (!resource.includes('_')) return editorFor(base, resource)
    const search = resource.replaceAll('_', ' ')
    const { resources } = await readResources(app, { search, limit: 10_000 })
    const used = namesLoggedAs(resource, resources.map(resourceOf))
    const names = used.length > 0 ? used : namesLoggedAs(resource, base.rules.map(resourceOf))
    if (names.length > 1) return <Choice {...{ base, names }} />
    return editorFor(base, names[0] ?? resource)
  }
  return <LoadedAction needs={writing('sentinel', app)} label="Limit this resource" load={load} />
}

function Choice({ base, names }: ChoiceProps): ReactNode {
  const [chosen, setChosen] = useState<string>()
  if (chosen !== undefined) return editorFor(base, chosen)
  return (
    <>
      <p>This chart has the calls of several resources. Choose the resource to limit.</p>
      <div className="actions">
        {names.map((name) => (
          <button key={name} onClick={() => setChosen(name)}>
            {quoted(name)}
          </button>
        ))}
      </div>
    </>
  )
}
