/**
 * The actions for the selected rows of a table of resources.
 *
 * @module
 */

import { doubtText, paddingDoubt, trimmedName, type Resource } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { newNameDoubt, resourcesOf } from '../../model/inventory/rows.ts'
import { MACHINE } from '../../model/tree.ts'
import { outcome } from '../../parts/action.tsx'
import { Correction } from '../../parts/correction.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { Checkbox, Suggestions, TextField } from '../../parts/fields.tsx'
import { SelectionBar } from '../../parts/selection.tsx'
import { count } from '../../parts/text.tsx'
import { askToExport } from '../transfer/transfer.tsx'
import { BulkForm, type BulkTask } from './bulk-form.tsx'
import { LeafPicker } from './compact-tree.tsx'

interface ActionProps extends BulkTask {
  /** The namespace of the page. */
  readonly ns: string
  /** The properties to suggest. */
  readonly names: readonly string[]
}

interface BulkActionsProps extends ActionProps {
  /** Returns the resources of the ticked rows that an action applies to. */
  readonly targetsOf: (rows: readonly Resource[]) => readonly Resource[]
}

export function BulkActions(given: BulkActionsProps): ReactNode {
  const { ns, described, selection: ticked, targetsOf } = given
  const propsNow = (): ActionProps => {
    const rows = targetsOf(ticked.rows)
    return { ...given, selection: { ...ticked, rows }, hasCopies: rows.length > ticked.rows.length }
  }
  const may = useMay()
  const mayWrite = ticked.rows
    .flatMap(resourcesOf)
    .some((row) => may(writing('namespaces', row.ns)))
  const button = (label: string, Content: (props: ActionProps) => ReactNode): ReactNode => {
    const open = (): void => {
      outcome.set('')
      // Browsing the tree changes the fields of the dialog, but leaves nothing to protect.
      openDialog(label, <Content {...propsNow()} />, { savesNothing: Content === Move })
    }
    return mayWrite && <button onClick={open}>{label}</button>
  }
  const exportRows = (): void => {
    const props = propsNow()
    const part = { text: selected(props), read: async () => props.selection.rows }
    askToExport({ ns, types: [described.type], part })
  }
  return (
    <SelectionBar selection={ticked}>
      {button('Move', Move)}
      {button('Set a property', SetProperty)}
      <button onClick={exportRows}>Export</button>
      {button('Delete', Delete)}
    </SelectionBar>
  )
}

function selected({ selection: { rows }, hasCopies }: ActionProps): string {
  return hasCopies
    ? `${count(rows.length, 'resource')} of the selected machines`
    : count(rows.length, 'selected resource')
}

function Move(props: ActionProps): ReactNode {
  const [to, setTo] = useState('')
  return (
    <BulkForm
      {...props}
      label="Move"
      effect={`This moves ${selected(props)} to one leaf. ${props.hasCopies ? 'Equal copies of a machine become one.' : 'Ids and properties stay.'}`}
      change={to ? { kind: 'move', to } : 'Choose the target leaf.'}
    >
      <LeafPicker type={props.described.type} current={props.ns} value={to} onChange={setTo} />
    </BulkForm>
  )
}

function SetProperty(props: ActionProps): ReactNode {
  const [typed, setTyped] = useState('')
  const [text, setText] = useState('')
  const [removes, setRemoves] = useState(false)
  const name = props.names.includes(typed) ? typed : trimmedName(typed)
  const value = removes ? null : text
  const doubt = paddingDoubt(value ?? '')
  const isComplete = name !== '' && value !== ''
  return (
    <BulkForm
      {...props}
      label={removes ? 'Remove the property' : 'Set a property'}
      effect={`This changes one property of ${selected(props)}. The other properties stay.`}
      change={isComplete ? { kind: 'set', name, value } : 'Enter a property and its value.'}
    >
      <div className="pairs">
        <TextField label="Property" required list="properties" value={typed} onChange={setTyped} />
        <TextField label="Value" required disabled={removes} value={text} onChange={setText} />
      </div>
      <Correction
        subject="This property"
        check={(one) => newNameDoubt(one, props.names)}
        value={name}
        onChange={setTyped}
      />
      <Suggestions id="properties" of={props.names} />
      {doubt && <p className="caution">{doubtText('The value', text, doubt)}</p>}
      <Checkbox value={removes} onChange={setRemoves}>
        Remove it instead
      </Checkbox>
    </BulkForm>
  )
}

function Delete(props: ActionProps): ReactNode {
  return (
    <BulkForm
      {...props}
      label="Delete"
      effect={`This deletes ${selected(props)}. Copies in other namespaces are kept.`}
      change={{ kind: 'delete' }}
    >
      {props.described.type === MACHINE && (
        <p className="caution">A machine whose agent still runs registers again.</p>
      )}
    </BulkForm>
  )
}
