/**
 * The fields of an import that say how its file is read, map its columns and choose its options.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { FORMATS, type Rows } from '@rollcall/inventory'
import type { Choices } from '../../model/import-choices.ts'
import { optionsOf } from '../../parts/text.tsx'

/** The rows in which an example for a column is sought. */
const EXAMPLE_ROWS = 50

const ENCODINGS = {
  '': 'UTF-8 or UTF-16',
  'windows-1252': 'Windows-1252 (Western)',
  'windows-1250': 'Windows-1250 (Central European)',
  'windows-1251': 'Windows-1251 (Cyrillic)',
  'iso-8859-15': 'ISO 8859-15 (Western)',
  macintosh: 'Mac OS Roman',
  gb18030: 'GB18030, GBK (Chinese)',
  big5: 'Big5 (Chinese)',
  shift_jis: 'Shift JIS (Japanese)',
  'euc-kr': 'EUC-KR (Korean)',
}
const DELIMITERS = { '': 'automatic', ',': 'comma', ';': 'semicolon', tab: 'tab', '|': 'bar' }

type How = Readonly<Record<'encoding' | 'format' | 'delimiter' | 'omitted', string>>

export function FileOptions({
  how,
  rows,
  onChange,
}: {
  readonly how: How
  /** Undefined if the file is refused. */
  readonly rows: Rows | undefined
  readonly onChange: (how: How) => void
}): ReactNode {
  const field = (name: keyof How): { value: string; onChange: (value: string) => void } => ({
    value: how[name],
    onChange: (value) => onChange({ ...how, [name]: value }),
  })
  return (
    <>
      <Menu label="Encoding" texts={ENCODINGS} {...field('encoding')} />
      <Menu label="Format" texts={textsOf('automatic', FORMATS)} {...field('format')} />
      {/^[ct]sv$/.test(rows?.format ?? 'csv') && (
        <Menu label="Separator" texts={DELIMITERS} {...field('delimiter')} />
      )}
      {(!rows || how.omitted !== '') && (
        <label>
          Omitted columns
          <input
            placeholder="#3, Notes"
            value={how.omitted}
            onChange={({ target }) => onChange({ ...how, omitted: target.value })}
          />
        </label>
      )}
    </>
  )
}

function Menu({
  label,
  texts,
  value,
  onChange,
}: {
  readonly label: string
  readonly texts: Readonly<Record<string, string>>
  readonly value: string
  readonly onChange: (value: string) => void
}): ReactNode {
  return (
    <label>
      {label}
      <select value={value} onChange={({ target }) => onChange(target.value)}>
        {optionsOf(texts)}
      </select>
    </label>
  )
}

function textsOf(none: string, names: readonly string[]): Record<string, string> {
  return { '': none, ...Object.fromEntries(names.map((name) => [name, name])) }
}

export function Columns({
  rows: { columns, rows },
  known,
  primaryKey,
  mapping,
  onChange,
}: {
  readonly rows: Rows
  readonly known: readonly string[]
  readonly primaryKey: string | undefined
  readonly mapping: ReadonlyMap<string, string>
  readonly onChange: (mapping: ReadonlyMap<string, string>) => void
}): ReactNode {
  const nameOf = (column: string): string => mapping.get(column) ?? column
  const exampleOf = (column: string): string | undefined =>
    rows.slice(0, EXAMPLE_ROWS).find(({ properties }) => Object.hasOwn(properties, column))
      ?.properties[column]
  const chooseKey = (key: string, column: string): void => {
    const others = new Map([...mapping].filter(([, name]) => name !== key))
    onChange(column === '' ? others : others.set(column, key))
  }
  return (
    <>
      {primaryKey && columns.length > 0 && !columns.includes(primaryKey) && (
        <div className="pairs">
          <Menu
            label={`Column with the ${primaryKey}`}
            texts={textsOf('choose one', columns)}
            value={columns.find((column) => nameOf(column) === primaryKey) ?? ''}
            onChange={(column) => chooseKey(primaryKey, column)}
          />
        </div>
      )}
      <div className="pairs">
        {columns.map((column) => (
          <label key={column}>
            <span className="clipped">
              <bdi>{column}</bdi> <bdi className="soft">{exampleOf(column)}</bdi>
            </span>
            <input
              list="known"
              spellCheck={false}
              autoCapitalize="none"
              placeholder="omitted"
              value={nameOf(column)}
              onChange={({ target }) => onChange(new Map(mapping).set(column, target.value))}
            />
          </label>
        ))}
      </div>
      <datalist id="known">
        {[...new Set([...known, 'ns', 'id'])].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  )
}

export function Options({
  ns,
  choices,
  properties,
  mayPlace,
  onChange,
}: {
  readonly ns: string
  readonly choices: Choices
  readonly properties: readonly string[]
  readonly mayPlace: boolean
  readonly onChange: (choices: Choices) => void
}): ReactNode {
  const box = (name: 'update' | 'place' | 'prune', verb: string, rest: string): ReactNode => (
    <label className="box">
      <input
        type="checkbox"
        checked={choices[name]}
        onChange={({ target }) => onChange({ ...choices, [name]: target.checked })}
      />
      <span>
        <b>{verb}</b> {rest}
      </span>
    </label>
  )
  return (
    <>
      {box('update', 'Update', 'resources that exist, and keep their ids')}
      {mayPlace && box('place', 'Place', 'machines by the hostname patterns of the whole tree')}
      {box(
        'prune',
        'Remove',
        `the resources of this type in ${ns || 'the whole tree'} that the file lacks`,
      )}
      <div className="pairs">
        <Menu
          label="Identify by"
          texts={textsOf('id, or else primary key', properties)}
          value={properties.includes(choices.key) ? choices.key : ''}
          onChange={(key) => onChange({ ...choices, key })}
        />
      </div>
    </>
  )
}
