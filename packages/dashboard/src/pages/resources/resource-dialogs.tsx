/**
 * The forms that add and edit a resource.
 *
 * @module
 */

import { useMemo, useState, type ReactNode } from 'react'
import {
  propertyDoubt,
  propertyWarnings,
  type NamespaceTree,
  type Resource,
} from '@rollcall/protocol'
import { undescribed } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { SCAN_MAX, useList } from '../../live/use-read.ts'
import { newNameDoubt, propertyNamesOf } from '../../model/inventory/rows.ts'
import { nameOf } from '../../model/names.ts'
import {
  checkFields,
  draftOf,
  fieldsOf,
  patchOf,
  propertiesOf,
  type PropertyField,
  type ResourceDraft,
  type TypeDescription,
} from '../../model/resource-fields.ts'
import { leavesOf, MACHINE } from '../../model/tree.ts'
import { Form } from '../../parts/action.tsx'
import { Correction } from '../../parts/correction.tsx'
import {
  optionsOf,
  Suggestions,
  TextField,
  VERBATIM,
  type ControlledProps,
} from '../../parts/fields.tsx'
import { Pairs } from '../../parts/pairs.tsx'
import { quoted, some } from '../../parts/text.tsx'
import { TypeChoice } from '../../parts/type-choice.tsx'
import { useWarnings } from '../../parts/use-warnings.ts'

export interface Adding {
  readonly ns: string
  readonly type?: string | undefined
  readonly template?: boolean
  readonly label?: string
}

export function AddForm({
  tree,
  types,
  label,
  template = false,
  type: first = template ? 'alarm' : MACHINE,
}: Adding & {
  readonly tree: NamespaceTree
  readonly types: readonly TypeDescription[]
  readonly label: string
}): ReactNode {
  const isFixed = template || tree.kind === 'leaf'
  const [type, setType] = useState(first)
  const [ns, setNs] = useState(isFixed ? tree.path : '')
  const [draft, setDraft] = useState<ResourceDraft>({ values: new Map(), pairs: [['', '']] })
  const warnOnce = useWarnings(label)
  const described = types.find((one) => one.type === type) ?? undescribed(type)
  const fields = fieldsOf(described, Object.fromEntries(draft.values))
  return (
    <Form
      label={label}
      effect={
        template
          ? 'Namespaces that are created here from now on get a copy of this template.'
          : `This adds one resource to ${isFixed ? ns : 'the namespace that you choose'}.`
      }
      run={async (_, attempt) => {
        const properties = propertiesOf(draft, fields)
        checkFields(described, properties)
        warnOnce(propertyWarnings(type, properties))
        if (ns === '' && !isFixed) {
          const { placeMachine } = await import('../transfer/with-inventory.ts')
          return `Added ${quoted(properties['hostname'] ?? '')} to ${some(await placeMachine(properties))}.`
        }
        const added = await api().resources.add({ type, ns, template }, { properties }, attempt)
        return `Added ${quoted(nameOf(added))} to ${added.ns || 'the root'}.`
      }}
    >
      <div className="pairs">
        <TypeChoice types={types} value={type} onChange={setType} />
        {!isFixed && <Leaf tree={tree} isOptional={type === MACHINE} value={ns} onChange={setNs} />}
      </div>
      <Properties type={type} fields={fields} value={draft} onChange={setDraft} />
    </Form>
  )
}

function Leaf({
  tree,
  isOptional,
  ...field
}: ControlledProps<string> & {
  readonly tree: NamespaceTree
  readonly isOptional: boolean
}): ReactNode {
  const may = useMay()
  const paths = leavesOf(tree).flatMap(({ path }) => (may(writing('namespaces', path)) ? path : []))
  const placeholder = isOptional ? 'by the hostname patterns' : undefined
  return (
    <TextField
      label="Namespace"
      required={!isOptional}
      list="leaves"
      placeholder={placeholder}
      {...field}
    >
      <Suggestions id="leaves" of={paths} />
    </TextField>
  )
}

export function EditForm({
  resource,
  described,
}: {
  readonly resource: Resource
  readonly described: TypeDescription
}): ReactNode {
  const { type, properties: before, revision: ifRevision } = resource
  const [draft, setDraft] = useState(() => draftOf(before, fieldsOf(described)))
  const fields = fieldsOf(described, Object.fromEntries(draft.values))
  const warnOnce = useWarnings('Edit')
  const name = quoted(nameOf(resource))
  return (
    <Form
      label="Edit"
      effect={`This changes ${name}, unless another client changes it first.`}
      run={async (_, attempt) => {
        const after = propertiesOf(draft, fields, before)
        checkFields(described, after, before)
        warnOnce(propertyWarnings(type, after, before))
        const patch = patchOf(before, after)
        if (Object.keys(patch).length === 0) return `Nothing has changed in ${name}.`
        await api().resources.merge(resource, patch, { ifRevision, ...attempt })
        return `Saved ${name}.`
      }}
    >
      <Properties type={type} fields={fields} stored={resource} value={draft} onChange={setDraft} />
    </Form>
  )
}

interface PropertiesProps extends ControlledProps<ResourceDraft> {
  readonly type: string
  readonly fields: readonly PropertyField[]
  /** The resource that the form edits. */
  readonly stored?: Resource
}

/** Returns the properties that the type has. Reads its resources only after a new name is typed. */
function usePropertyNames({ type, fields, stored, value: draft }: PropertiesProps): string[] {
  const own = [...fields.map(({ name }) => name), ...Object.keys(stored?.properties ?? {})]
  const hasNewName = draft.pairs.some(([name]) => name !== '' && !own.includes(name))
  const { value: rows } = useList<Resource>(
    () => (hasNewName ? api().resources.every({ type }) : []),
    [type, hasNewName],
    SCAN_MAX,
  )
  return [...own, ...useMemo(() => propertyNamesOf(rows ?? []), [rows])]
}

function Properties(props: PropertiesProps): ReactNode {
  const { type, fields, stored, value: draft, onChange } = props
  const faults = stored?.incomplete ?? []
  const names = usePropertyNames(props)
  const { values, pairs } = draft
  return (
    <>
      <div className="pairs">
        {fields.map((field) => (
          <Value
            key={field.name}
            type={type}
            field={field}
            mayStayEmpty={faults.some(({ property }) => property === field.name)}
            value={values.get(field.name) ?? ''}
            onChange={(value) =>
              onChange({ pairs, values: new Map(values).set(field.name, value) })
            }
          />
        ))}
      </div>
      <fieldset>
        <legend>{fields.length > 0 ? 'Further properties' : 'Properties'}</legend>
        <Pairs
          type={type}
          checkName={(name) => newNameDoubt(name.trim(), names)}
          value={pairs}
          onChange={(next) => onChange({ values, pairs: next })}
        />
      </fieldset>
    </>
  )
}

interface ValueProps extends ControlledProps<string> {
  readonly type: string
  readonly field: PropertyField
  /**
   * True if a required field may stay empty, so that an incomplete resource can be fixed in steps.
   */
  readonly mayStayEmpty: boolean
}

function Value({ type, field, mayStayEmpty, value, onChange }: ValueProps): ReactNode {
  const { name, isRequired, hint, example, choices } = field
  // Use a textarea for a multi-line value, because an input would drop the line endings.
  const [Text] = useState<'textarea' | 'input'>(/[\r\n]/.test(value) ? 'textarea' : 'input')
  const common = {
    value,
    required: isRequired && !mayStayEmpty,
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      onChange(target.value),
  }
  return (
    <div>
      <label>
        <span>
          <bdi>{name}</bdi> {!isRequired && <span className="soft">(optional)</span>}
          {isRequired && mayStayEmpty && value === '' && <span className="reason">(missing)</span>}
        </span>
        {choices ? (
          <select {...common}>{optionsOf(new Set(['', ...choices, value]))}</select>
        ) : (
          <Text {...common} {...VERBATIM} placeholder={example} />
        )}
        {hint && <small>{hint}</small>}
      </label>
      <Correction
        subject={name}
        check={(text) => propertyDoubt(type, name, text)}
        {...{ value, onChange }}
      />
    </div>
  )
}
