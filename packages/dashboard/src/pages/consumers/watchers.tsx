/**
 * The clients that watch a key.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { Card } from '../../parts/page.tsx'
import { count, number, quoted } from '../../parts/text.tsx'
import { CALLERS_MS, Caveats, keyed, LastSeen, ServicesOf } from './callers.tsx'

const FIRST = 5

export function Watchers({ name }: { readonly name: string }): ReactNode {
  const mayRead = useMay()(writing('keys', name))
  const env = status.useOnly((node) => node?.env)
  const [isOpen, setOpen] = useState(false)
  const { value, error } = useRead(
    async () => (mayRead ? await api().kv.watchers(name) : undefined),
    [mayRead, useEvery(CALLERS_MS)],
  )
  const { watchers = [], total = 0 } = value ?? {}
  return (
    <Card title="Who watches it">
      {!mayRead && <p className="soft">Only those who may write this key see that.</p>}
      {error && <p className="reason">{error.message}</p>}
      {value && (
        <p>
          {total === 0
            ? 'No node remembers a watch of it.'
            : `${count(total, 'client')} in the last day.`}
        </p>
      )}
      <ol className="events" aria-label="Watchers">
        {keyed(watchers.slice(0, isOpen ? undefined : FIRST)).map((one) => (
          <li key={one.key}>
            <span>
              <LastSeen {...one} />
            </span>
            <div>
              <ServicesOf caller={one} from={env} />
              <small>{[one.address, one.protocol, one.principal].filter(Boolean).join(', ')}</small>
              {one.prefix !== undefined && (
                <small>
                  {one.prefix ? `all keys that start with ${quoted(one.prefix)}` : 'all keys'}
                </small>
              )}
            </div>
          </li>
        ))}
      </ol>
      {watchers.length > FIRST && (
        <button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? 'Show fewer' : `Show the latest ${number(watchers.length)}`}
        </button>
      )}
      {value && value.caveats.length > 0 && (
        <details className="caveats">
          <summary>{value.complete ? 'What it cannot know' : 'The list may be incomplete'}</summary>
          <Caveats of={[value]} />
        </details>
      )}
    </Card>
  )
}
