/**
 * The fields of an import that say how its file is read, map its columns and choose its options.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import { FORMATS, secretColumns, type Rows, type Workbook } from '@rollcall/inventory'
import { likelyEncodings } from '@rollcall/protocol'
import type { Choices } from '../../model/import-choices.ts'
import {
  Checkbox,
  SelectField,
  Suggestions,
  TextField,
  TextInput,
  type ControlledProps,
} from '../../parts/fields.tsx'
import { quoted, some } from '../../parts/text.tsx'

/** The number of rows that are searched for an example value of a column. */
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

type How = Readonly<Record<'encoding' | 'format' | 'delimiter' | 'sheet' | 'omitted', string>>

/** The fields that control how the file is parsed. `rows` is undefined if parsing failed. */
export function FileOptions({
  rows,
  workbook,
  value: how,
  onChange,
}: ControlledProps<How> & {
  readonly rows: Rows | undefined
  readonly workbook: Workbook | undefined
}): ReactNode {
  const field = (name: keyof How): ControlledProps<string> => ({
    value: how[name],
    onChange: (value) => onChange({ ...how, [name]: value }),
  })
  return (
    <>
      {workbook ? (
        <SelectField
          label="Sheet"
          options={[['', 'automatic'], ...workbook.sheets.map(({ name }) => name)]}
          {...field('sheet')}
        />
      ) : (
        <>
          <SelectField
            label="Encoding"
            options={Object.entries(ENCODINGS)}
            {...field('encoding')}
          />
          <SelectField
            label="Format"
            options={[['', 'automatic'], ...FORMATS]}
            {...field('format')}
          />
        </>
      )}
      {!workbook && /^[ct]sv$/.test(rows?.format ?? 'csv') && (
        <SelectField
          label="Separator"
          options={Object.entries(DELIMITERS)}
          {...field('delimiter')}
        />
      )}
      {(!rows || how.omitted !== '') && (
        <TextField label="Omitted columns" placeholder="#3, Notes" {...field('omitted')} />
      )}
    </>
  )
}

interface EncodingSamplesProps {
  readonly bytes: Uint8Array
  readonly onChoose: (encoding: string) => void
}

/** A button for each likely encoding of a file, with a sample of the decoded text. */
export function EncodingSamples({ bytes, onChoose }: EncodingSamplesProps): ReactNode {
  const likely = useMemo(() => likelyEncodings(bytes), [bytes])
  return (
    <div className="actions">
      {likely.map(({ encoding, language, sample }) => (
        <button key={encoding} className="sample" onClick={() => onChoose(encoding)}>
          <bdi>{sample}</bdi> <small>{language}</small>
        </button>
      ))}
    </div>
  )
}

interface ColumnsProps extends ControlledProps<ReadonlyMap<string, string>> {
  readonly rows: Rows
  readonly known: readonly string[]
  readonly primaryKey: string | undefined
}

/** The fields that map columns to properties. `value` maps each renamed column to its property. */
export function Columns(props: ColumnsProps): ReactNode {
  const { known, primaryKey, value: mapping, onChange } = props
  const { columns, rows } = props.rows
  const nameOf = (column: string): string => mapping.get(column) ?? column
  const exampleOf = (column: string): string | undefined =>
    rows.slice(0, EXAMPLE_ROWS).find(({ properties }) => Object.hasOwn(properties, column))
      ?.properties[column]
  const chooseKey = (key: string, column: string): void => {
    const others = new Map([...mapping].filter(([, name]) => name !== key))
    onChange(column === '' ? others : others.set(column, key))
  }
  const suspects = useMemo(() => secretColumns(rows, primaryKey), [rows, primaryKey])
  const secrets = suspects.filter((column) => nameOf(column).trim() !== '')
  const omitSecrets = (): void =>
    onChange(new Map([...mapping, ...secrets.map((column) => [column, ''] as const)]))
  return (
    <>
      {secrets.length > 0 && (
        <p className="caution">
          These columns look like passwords: <bdi>{some(secrets.map(quoted))}</bdi>.{' '}
          <button onClick={omitSecrets}>Omit them</button>
        </p>
      )}
      {primaryKey && columns.length > 0 && !columns.includes(primaryKey) && (
        <div className="pairs">
          <SelectField
            label={`Column with the ${primaryKey}`}
            options={[['', 'choose one'], ...columns]}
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
            <TextInput
              list="known"
              placeholder="omitted"
              value={nameOf(column)}
              onChange={(name) => onChange(new Map(mapping).set(column, name))}
            />
          </label>
        ))}
      </div>
      <Suggestions id="known" of={new Set([...known, 'ns', 'id'])} />
    </>
  )
}

interface OptionsProps extends ControlledProps<Choices> {
  readonly ns: string
  readonly properties: readonly string[]
  readonly mayPlace: boolean
  readonly isBranch: boolean
}

export function Options(props: OptionsProps): ReactNode {
  const { ns, properties, mayPlace, isBranch, value: choices, onChange } = props
  const box = (name: Exclude<keyof Choices, 'key'>, verb: string, rest: string): ReactNode => (
    <Checkbox
      value={choices[name] ?? false}
      onChange={(isOn) => onChange({ ...choices, [name]: isOn })}
    >
      <b>{verb}</b> {rest}
    </Checkbox>
  )
  return (
    <>
      {box('update', 'Update', 'resources that exist, and keep their ids')}
      {mayPlace && box('place', 'Place', 'machines by the hostname patterns of the whole tree')}
      {isBranch &&
        !choices.place &&
        box('createNamespaces', 'Create', 'the missing namespaces that the rows name')}
      {box(
        'prune',
        'Remove',
        `the resources of this type in ${ns || 'the whole tree'} that the file lacks`,
      )}
      {!choices.prune && box('skip', 'Skip', 'the rows that have problems, and import the others')}
      <div className="pairs">
        <SelectField
          label="Identify by"
          options={[['', 'id, or else primary key'], ...properties]}
          value={properties.includes(choices.key) ? choices.key : ''}
          onChange={(key) => onChange({ ...choices, key })}
        />
      </div>
    </>
  )
}
