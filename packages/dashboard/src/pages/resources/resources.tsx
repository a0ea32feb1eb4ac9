/**
 * Resources and templates: their table, and the page of one.
 *
 * @module
 */

import { faultsText, type Resource } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useRead, type ListRead } from '../../live/use-read.ts'
import { pairsOf, type Texts } from '../../model/filter.ts'
import { shownProperties } from '../../model/inventory/shown-values.ts'
import { nameOf } from '../../model/names.ts'
import { Action, Form } from '../../parts/action.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { Card, Facts, Page } from '../../parts/page.tsx'
import { to, toResource, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { quoted } from '../../parts/text.tsx'
import { LeafPicker } from './compact-tree.tsx'
import { EditResource } from './resource-form.tsx'

type Placed = Resource & { readonly template?: boolean }

export function textsOfResource({ type, ns, properties, incomplete }: Resource): Texts {
  return [`${incomplete ? 'incomplete ' : ''}${type} in ${ns}`, ...pairsOf(properties)]
}

export function Resources({
  rows,
  template = false,
}: {
  readonly rows: ListRead<Resource>
  readonly template?: boolean
}): ReactNode {
  const columns: readonly Column<Resource>[] = [
    {
      title: 'Name',
      width: '35%',
      cell: (row) => <a href={toResource({ ...row, template })}>{nameOf(row)}</a>,
      note: ({ type, ns }) => `${type} in ${ns || 'the root'}`,
    },
    {
      title: 'Properties',
      cell: (row) => (
        <>
          <code className="clipped">{pairsOf(shownProperties(row)).join('  ')}</code>
          {row.incomplete && (
            <small className="reason">Incomplete: {faultsText(row.incomplete)}</small>
          )}
        </>
      ),
    },
  ]
  return (
    <Table
      label="Resources"
      rows={rows}
      columns={columns}
      keyOf={toResource}
      empty="No resource matches."
    />
  )
}

export function ResourcePage({ type = '', ns = '', id = '', ...params }: Params): ReactNode {
  const template = params.template !== undefined
  const { value, error } = useRead(
    () => api().resources.rows({ type, ns, id, template }),
    [useVersion('namespaces')],
  )
  const resource = value?.[0]
  return (
    <Page
      title={resource ? nameOf(resource) : id}
      above={
        <a href={to('namespaces', template ? { ns, template: '1' } : { ns, type })}>
          {ns || 'Namespaces'}
        </a>
      }
      lead={
        value &&
        (resource
          ? `A ${template ? 'template' : 'resource'} of the type ${type}.`
          : 'This resource does not exist here.')
      }
      error={error}
      actions={resource && <Actions {...resource} template={template} />}
      aside={
        resource && (
          <Card title="In the catalog">
            <Facts of={{ Id: id, Revision: resource.revision }} />
            {type === 'machine' && !template && (
              <p>
                <a href={to('machine', { name: nameOf(resource) })}>Services on this machine</a>
              </p>
            )}
          </Card>
        )
      }
    >
      {resource?.incomplete && (
        <p className="reason">
          Incomplete, and not sent to lodastack’s services: {faultsText(resource.incomplete)}.
        </p>
      )}
      {resource && <Facts of={shownProperties(resource)} />}
    </Page>
  )
}

function Actions(resource: Placed): ReactNode {
  const { ns, template } = resource
  const mayMove = useMay()(writing('namespaces', ns)) && !template
  const move = (): void => openDialog('Move', <MoveForm {...resource} />, { savesNothing: true })
  const name = quoted(nameOf(resource))
  return (
    <>
      <EditResource resource={resource} />
      {mayMove && <button onClick={move}>Move</button>}
      <Action
        needs={writing('namespaces', ns)}
        label="Delete"
        effect={`This deletes ${name} from ${ns || 'the root'}. Copies in other namespaces are kept.`}
        run={() => api().resources.delete(resource)}
        done={`Deleted ${name}.`}
        next={to('namespaces', { ns })}
      />
    </>
  )
}

function MoveForm(resource: Resource): ReactNode {
  const { type, ns, id } = resource
  const name = quoted(nameOf(resource))
  const [target, setTarget] = useState('')
  return (
    <Form
      label="Move"
      effect={`This moves ${name} from ${ns} to another leaf. It keeps its id.`}
      run={async (_, attempt) => {
        if (target === '') throw new Error('Choose the target leaf.')
        await api().resources.move(type, { from: ns, to: target, ids: [id] }, attempt)
        location.assign(toResource({ ...resource, ns: target }))
        return `Moved ${name} to ${target}.`
      }}
    >
      <LeafPicker type={type} current={ns} value={target} onChange={setTarget} />
    </Form>
  )
}
