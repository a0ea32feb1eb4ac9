/**
 * What the page of a folder and the page of a key have in common.
 *
 * @module
 */

import { Fragment, type ReactNode } from 'react'
import { signerText, type KvChange } from '@rollcall/protocol'
import { keyChanges } from '../../live/roll.ts'
import { foldersAbove } from '../../model/key-text.ts'
import { Card } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { Ago, count } from '../../parts/text.tsx'

const CHANGES_MAX = 50

export function Above({ name }: { readonly name: string }): ReactNode {
  return (
    <>
      <a href={to('keys')}>Keys</a>
      {foldersAbove(name).map((folder) => (
        <Fragment key={folder.path}>
          {' › '}
          <a href={to('keys', { name: folder.path })}>
            <bdi>{folder.name}</bdi>
          </a>
        </Fragment>
      ))}
    </>
  )
}

/** `3 min ago, by alice` */
export function Changed(change: KvChange): ReactNode {
  return (
    <>
      {change.source === 'unknown' && 'more than '}
      <Ago at={change.at} />
      {change.principal && <bdi>, by {signerText(change)}</bdi>}
    </>
  )
}

export function Changes({ matches }: { readonly matches: (key: string) => boolean }): ReactNode {
  const { changes, omitted } = keyChanges.use()
  const shown = changes.filter(({ key }) => matches(key)).slice(0, CHANGES_MAX)
  return (
    <Card title="Changes while this page is open">
      {shown.length === 0 && <p className="soft">None so far.</p>}
      <ol className="events">
        {shown.map(({ key, revision, at, preview }) => (
          <li key={`${revision} ${key}`}>
            <Ago at={at} />
            <div>
              <a href={to('key', { name: key })}>{key}</a>
              {preview === null ? (
                <small>deleted</small>
              ) : (
                <code className="clipped">{preview}</code>
              )}
            </div>
          </li>
        ))}
      </ol>
      {omitted > 0 && (
        <p className="soft">
          {count(omitted, 'change')} (to any key) arrived too fast to be listed.
        </p>
      )}
    </Card>
  )
}
