/**
 * The fields in the form of a rule.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { RuleField } from '../model/rule-fields.ts'
import type { ParamItem } from '../model/rule-form.ts'

const STRING = 'java.lang.String'
const JAVA_TYPES = [STRING, 'int', 'long', 'double', 'float', 'boolean', 'char', 'byte', 'short']

export function RuleInput({
  name,
  label,
  type,
  choices,
  empty,
  text,
  onChange,
}: RuleField & { readonly text: string; readonly onChange: (text: string) => void }): ReactNode {
  const range = type !== 'text' && {
    type: 'number',
    step: type === 'integer' ? 1 : 'any',
    // A negative index counts from the last argument.
    min: name === 'paramIdx' ? undefined : 0,
    max: type === 'share' ? 100 : undefined,
  }
  return (
    <label>
      {label}
      {choices ? (
        <select value={text} onChange={({ target }) => onChange(target.value)}>
          {Object.entries<string>({ [text]: `Sentinel's number ${text}`, ...choices }).map(
            ([value, words]) => (
              <option key={value} value={value}>
                {words}
              </option>
            ),
          )}
        </select>
      ) : (
        <input
          {...range}
          spellCheck={false}
          autoCapitalize="none"
          required={!empty}
          placeholder={empty}
          value={text}
          onChange={({ target }) => onChange(target.value)}
        />
      )}
    </label>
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
