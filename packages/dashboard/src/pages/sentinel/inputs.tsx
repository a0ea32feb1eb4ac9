/**
 * The fields in the form of a rule.
 *
 * @module
 */

import { SENTINEL_RULE_FIELDS, type SentinelRule, type SentinelRuleKind } from '@rollcall/protocol'
import { useId, type PropsWithChildren, type ReactNode } from 'react'
import {
  itemsOf,
  NO_LIMIT,
  pathsOf,
  type FormField,
  type ParamItem,
  type PathItem,
} from '../../model/rule-form.ts'
import { Select, TextInput, type ControlledProps } from '../../parts/fields.tsx'

const STRING = 'java.lang.String'
const JAVA_TYPES = [STRING, 'int', 'long', 'double', 'float', 'boolean', 'char', 'byte', 'short']

const PATH_MATCHES = SENTINEL_RULE_FIELDS.api['predicateItems']?.fields?.['matchStrategy']?.choices
const SWITCH = { false: 'no', true: 'yes' }

interface InputsProps {
  readonly fields: readonly FormField[]
  readonly onType: (key: string, text: string) => void
}

/** Shows `children` below the rule's threshold, or at the end if the rule has no threshold. */
export function RuleInputs({
  fields,
  onType,
  children,
}: PropsWithChildren<InputsProps>): ReactNode {
  const inputs = fields.map((field) => <RuleInput key={field.key} {...{ field, onType }} />)
  const at = fields.findIndex(({ path }) => path === 'count')
  // The form has two columns, so the threshold's row ends after an even number of fields.
  const end = at < 0 ? fields.length : at + 2 - (at % 2)
  return (
    <div className="pairs rule-form">
      {inputs.slice(0, end)}
      {children}
      {inputs.slice(end)}
    </div>
  )
}

/** The inputs for the list within a rule, if its kind has one. `onChange` gets only that field. */
export function RuleLists({
  kind,
  value: rule,
  onChange,
}: ControlledProps<SentinelRule> & { readonly kind: SentinelRuleKind }): ReactNode {
  if (kind === 'api') {
    return (
      <Paths value={pathsOf(rule)} onChange={(predicateItems) => onChange({ predicateItems })} />
    )
  }
  return (
    kind === 'param' && (
      <Items
        value={itemsOf(rule)}
        onChange={(paramFlowItemList) => onChange({ paramFlowItemList })}
      />
    )
  )
}

function RuleInput({
  field,
  onType,
}: Pick<InputsProps, 'onType'> & { readonly field: FormField }): ReactNode {
  const { key, label, type, text, min, max, isRequired } = field
  const id = useId()
  const choices = type === 'boolean' ? SWITCH : field.choices
  const isThreshold = field.default === NO_LIMIT
  const meaning = !isThreshold && field.meaning
  const onChange = (typed: string): void => onType(key, typed)
  const common = { id, onChange, 'aria-describedby': meaning ? `${id}-meaning` : undefined }
  const step = type === 'number' ? 'any' : 1
  return (
    <div>
      <label htmlFor={id}>{label}</label>
      {choices ? (
        <Select {...common} value={text} options={Object.entries(choices)} />
      ) : (
        <TextInput
          {...common}
          {...(type !== 'text' && { type: 'number', step, min: isThreshold ? 0 : min, max })}
          value={text}
          required={isRequired}
          placeholder={isThreshold ? 'no limit' : field.default?.toString()}
        />
      )}
      {meaning && <small id={`${id}-meaning`}>{meaning}</small>}
    </div>
  )
}

/** The values of a parameter that have limits of their own. */
function Items({ value: items, onChange }: ControlledProps<readonly ParamItem[]>): ReactNode {
  return (
    <fieldset className="items">
      <legend>Exceptions: a value, its Java type, and its own limit</legend>
      {items.map((item, at) => {
        const { object = '', classType = STRING, count = '' } = item
        const change = (part: ParamItem): void => onChange(items.with(at, { ...item, ...part }))
        return (
          <div key={at} className="pair">
            <input
              aria-label={`Value ${at + 1}`}
              required
              value={object}
              onChange={({ target }) => change({ object: target.value })}
            />
            <Select
              aria-label={`Type ${at + 1}`}
              options={new Set([...JAVA_TYPES, classType])}
              value={classType}
              onChange={(chosen) => change({ classType: chosen })}
            />
            <input
              aria-label={`Limit ${at + 1}`}
              type="number"
              min={0}
              required
              value={count}
              onChange={({ target: { value } }) =>
                change({ count: value ? Number(value) : undefined })
              }
            />
            <button type="button" onClick={() => onChange(items.toSpliced(at, 1))}>
              Remove
            </button>
          </div>
        )
      })}
      <button type="button" onClick={() => onChange([...items, { classType: STRING }])}>
        Add exception
      </button>
    </fieldset>
  )
}

/** The inputs for the paths of an API group. A new group starts with one empty path. */
function Paths({ value: given, onChange }: ControlledProps<readonly PathItem[]>): ReactNode {
  const paths = given.length === 0 ? [{}] : given
  return (
    <fieldset className="items paths">
      <legend>Paths, and how each is matched</legend>
      {paths.map((path: PathItem, at) => {
        const change = (part: PathItem): void => onChange(paths.with(at, { ...path, ...part }))
        return (
          <div key={at} className="pair">
            <TextInput
              aria-label={`Path ${at + 1}`}
              required
              value={path.pattern ?? ''}
              onChange={(pattern) => change({ pattern })}
            />
            <Select
              aria-label={`Match ${at + 1}`}
              options={Object.entries(PATH_MATCHES ?? {})}
              value={String(path.matchStrategy ?? 0)}
              onChange={(chosen) => change({ matchStrategy: Number(chosen) })}
            />
            <button type="button" onClick={() => onChange(paths.toSpliced(at, 1))}>
              Remove
            </button>
          </div>
        )
      })}
      <button type="button" onClick={() => onChange([...paths, {}])}>
        Add path
      </button>
    </fieldset>
  )
}
