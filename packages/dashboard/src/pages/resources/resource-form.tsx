/**
 * The buttons that open the forms of a resource.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { Resource } from '@rollcall/protocol'
import { readTree, readTypes, undescribed } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { writing } from '../../live/identity.ts'
import { LoadedAction } from '../../parts/action.tsx'
import { AddForm, EditForm, type Adding } from './resource-dialogs.tsx'

/** The button that adds a resource to a leaf at or below `ns`, or a template to `ns` itself. */
export function AddResource(adding: Adding): ReactNode {
  const { ns, template, label = template ? 'Add template' : 'Add resource' } = adding
  return (
    <LoadedAction
      needs={writing('namespaces', ns, template ? {} : { below: 'some' })}
      label={label}
      load={async () => {
        const [tree, types] = await Promise.all([readTree(ns), readTypes()])
        if (!tree) throw new Error('This namespace does not exist.')
        return <AddForm {...adding} {...{ label, tree, types }} />
      }}
    />
  )
}

export function EditResource({ resource }: { readonly resource: Resource }): ReactNode {
  const { type, ns } = resource
  return (
    <LoadedAction
      needs={writing('namespaces', ns)}
      label="Edit"
      load={async () => {
        const described = (await api().types.get(type)) ?? undescribed(type)
        return <EditForm {...{ resource, described }} />
      }}
    />
  )
}
