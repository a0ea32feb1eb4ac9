/**
 * The form that edits the metadata of an instance. It loads on demand.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { originalName, propertyWarnings, RegistryError, type Instance } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { draftOf, patchOf, propertiesOf } from '../../model/resource-fields.ts'
import { Form } from '../../parts/action.tsx'
import { Pairs } from '../../parts/pairs.tsx'
import { useWarnings } from '../../parts/use-warnings.ts'

const LABEL = 'Edit metadata'

export function MetadataForm({ instance }: { readonly instance: Instance }): ReactNode {
  const { metadata: before } = instance
  const id = originalName(instance.id)
  const [draft, setDraft] = useState(() => draftOf(before, []))
  const warnOnce = useWarnings(LABEL)
  const save = async (): Promise<string> => {
    const after = propertiesOf(draft, [], before)
    warnOnce(propertyWarnings(undefined, after, before))
    const metadata = patchOf(before, after)
    const keys = Object.keys(metadata)
    if (keys.length === 0) return `Nothing has changed in the metadata of ${id}.`
    // Instances have no conditional writes, so compare the edited keys just before the patch.
    const { metadata: latest } = await api().instance(instance)
    if (keys.some((key) => latest[key] !== before[key] && latest[key] !== after[key])) {
      throw new RegistryError('revision_conflict', 'Another client has changed the metadata.')
    }
    await api().patch(instance, { metadata })
    return `Saved the metadata of ${id}.`
  }
  return (
    <Form
      label={LABEL}
      effect={`Consumers see the new metadata of ${id} when they next read it. Your changes remain when its client repeats its registration, and end at the latest when the instance is cancelled.`}
      run={save}
    >
      <fieldset>
        <legend>Metadata</legend>
        <Pairs value={draft.pairs} onChange={(pairs) => setDraft({ ...draft, pairs })} />
      </fieldset>
    </Form>
  )
}
