/**
 * What the page of a folder and the page of a key have in common.
 *
 * @module
 */

import { Fragment, type ReactNode } from 'react'
import { signerText, type KvChange } from '@rollcall/protocol'
import { foldersAbove } from '../../model/key-text.ts'
import { to } from '../../parts/route.ts'
import { Ago } from '../../parts/text.tsx'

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
