/**
 * The fields in the form of a rule.
 *
 * @module
 */

import { SENTINEL_RULE_FIELDS } from '@rollcall/protocol'
import { useId, type ReactNode } from 'react'
import { NO_LIMIT, type FormField, type ParamItem, type PathItem } from '../../model/rule-form.ts'
import { optionsOf } from '../../parts/text.tsx'

const STRING = 'java.lang.String'
const JAVA_TYPES = [STRING, 'int', 'long', 'double', 'float', 'boolean', 'char', 'byte', 'short']

const PATH_MATCHES = SENTINEL_RULE_FIELDS.api['predicateItems']?.fields?.['matchStrategy']?.choices
const SWITCH = { false: 'no', true: 'yes' }

type OnType = (key: string, text: string) => void

export function RuleInputs({
  fields,
  onType,
}: {
  readonly fields: readonly FormField[]
  readonly onType: OnType
}): ReactNode {
  return (
    <div className="pairs rule-form">
      {fields.map((field) => (
        <RuleInput key={field.key} {...{ field, onType }} />
      ))}
    </div>
  )
}

function RuleInput({
  field,
  onType,
}: {
  readonly field: FormField
  readonly onType: OnType
}): ReactNode {
  const { key, label, type, text, min, max, isRequired } = field
  const id = useId()
  const choices = type === 'boolean' ? SWITCH : field.choices
  const isThreshold = field.default === NO_LIMIT
  const meaning = !isThreshold && field.meaning
  const common = {
    id,
    value: text,
    'aria-describedby': meaning ? `${id}-meaning` : undefined,
    onChange: ({ target }: { target: { value: string } }) => onType(key, target.value),
  }
  const range = {
    type: 'number',
    step: type === 'number' ? 'any' : 1,
    min: isThreshold ? 0 : min,
    max,
  }
  return (
    <div>
      <label htmlFor={id}>{label}</label>
      {choices ? (
        <select {...common}>{optionsOf(choices)}</select>
      ) : (
        <input
          {...common}
          {...(type !== 'text' && range)}
          spellCheck={false}
          autoCapitalize="none"
          required={isRequired}
          placeholder={isThreshold ? 'no limit' : field.default?.toString()}
        />
      )}
      {meaning && <small id={`${id}-meaning`}>{meaning}</small>}
    </div>
  )
}

/** The values of a parameter that have limits of their own. */
export function Items({
  items,
  onChange,
}: {
  readonly items: readonly ParamItem[]
  readonly onChange: (items: readonly ParamItem[]) => void
}): ReactNode {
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
            <select
              aria-label={`Type ${at + 1}`}
              value={classType}
              onChange={({ target }) => change({ classType: target.value })}
            >
              {Array.from(new Set([...JAVA_TYPES, classType]), (one) => (
                <option key={one}>{one}</option>
              ))}
            </select>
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

/** The paths of an API group. A new group starts with an empty one. */
export function Paths({
  paths: given,
  onChange,
}: {
  readonly paths: readonly PathItem[]
  readonly onChange: (paths: readonly PathItem[]) => void
}): ReactNode {
  const paths = given.length === 0 ? [{}] : given
  return (
    <fieldset className="items paths">
      <legend>Paths, and how each is matched</legend>
      {paths.map((path: PathItem, at) => {
        const change = (part: PathItem): void => onChange(paths.with(at, { ...path, ...part }))
        return (
          <div key={at} className="pair">
            <input
              aria-label={`Path ${at + 1}`}
              required
              spellCheck={false}
              autoCapitalize="none"
              value={path.pattern ?? ''}
              onChange={({ target }) => change({ pattern: target.value })}
            />
            <select
              aria-label={`Match ${at + 1}`}
              value={path.matchStrategy ?? 0}
              onChange={({ target }) => change({ matchStrategy: Number(target.value) })}
            >
              {optionsOf(PATH_MATCHES)}
            </select>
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
