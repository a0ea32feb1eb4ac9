/**
 * The page that imports a file: the file, its columns, and what the import may do.
 *
 * @module
 */

import { useEffect, useMemo, useState, type ReactNode } from 'react'
import {
  hasValidRows,
  knownProperties,
  openFile,
  planImport,
  planValidRows,
  readRows,
  type Format,
  type ImportRequest,
  type Rows,
  type Workbook,
} from '@rollcall/inventory'
import { hasCode, type NamespaceTree } from '@rollcall/protocol'
import { readTypes } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useRead, type Read } from '../../live/use-read.ts'
import { inWordsOfPage, omitting, optionsOf, type Choices } from '../../model/import-choices.ts'
import type { TypeDescription } from '../../model/resource-fields.ts'
import { MACHINE } from '../../model/tree.ts'
import { Failure, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { count, quoted } from '../../parts/text.tsx'
import { TypeChoice } from '../../parts/type-choice.tsx'
import { Columns, EncodingSamples, Options, FileOptions } from './import-fields.tsx'
import { ImportPreview, type FilePlan } from './import-preview.tsx'
import { useFile, type Chosen } from './preview.tsx'

type ReadFile = (columns?: Readonly<Record<string, string>>) => Rows

interface Opened extends Chosen {
  readonly content: Uint8Array | Workbook
}

export function ImportPage({ ns = '', type = MACHINE }: Params): ReactNode {
  const mayImport = useMay()(writing('namespaces', ns, { below: 'some' }))
  const { value, error } = useKept(() =>
    Promise.all([api().namespaces.get(ns, { depth: 0 }), readTypes()]),
  )
  const [tree, types = []] = value ?? []
  const lead = [
    !mayImport && 'You may not write here.',
    value && !tree && 'This namespace does not exist.',
    `Reads resources for ${ns || 'the whole tree'} from an .xlsx workbook, CSV, TSV, JSON, JSON Lines or YAML. Nothing changes before you have seen the preview.`,
  ].find(Boolean)
  return (
    <Page
      title="Import"
      above={<a href={to('namespaces', { ns })}>{ns || 'Namespaces'}</a>}
      lead={lead}
      error={error}
      actions={<a href="manual/docs/use/import.html">How files are read</a>}
    >
      {mayImport && tree && <Source tree={tree} types={types} first={type} />}
    </Page>
  )
}

/** Keeps the last value after a failed read, so that the form keeps its state. */
function useKept<Value>(load: () => Promise<Value>): Read<Value> {
  const { value, error } = useRead(load, [])
  const [kept, setKept] = useState<Value>()
  if (value !== undefined && value !== kept) setKept(value)
  return { value: kept, error }
}

function Source({
  tree,
  types,
  first,
}: {
  readonly tree: NamespaceTree
  readonly types: readonly TypeDescription[]
  readonly first: string
}): ReactNode {
  const [type, setType] = useState(first)
  const [{ value: chosen, error }, fileField] = useFile('rollcall resource import')
  const [how, setHow] = useState({
    encoding: '',
    format: '',
    delimiter: '',
    sheet: '',
    omitted: '',
  })
  const { value: file, error: damage } = useOpened(chosen)
  const workbook = file && 'sheets' in file.content ? file.content : undefined
  const sheet = workbook?.sheets.find(({ name }) => name === how.sheet)?.name
  const described = types.find((one) => one.type === type)
  const known = useKnown(described?.type)
  const read: ReadFile | undefined = useMemo(
    () =>
      file &&
      known &&
      ((columns = {}) =>
        readRows(file.content, {
          sheet,
          name: `The file "${file.name}"`,
          fileName: file.name,
          known,
          columns: { ...omitting(how.omitted), ...columns },
          ...(how.encoding && { encoding: how.encoding }),
          ...(how.format && { format: how.format as Format }),
          ...(how.delimiter && { delimiter: how.delimiter }),
        })),
    [file, how, known],
  )
  const { value: rows, error: refusal } = useMemo(() => attempt(read), [read])
  return (
    <div className="import">
      <div className="pairs">
        {fileField}
        <TypeChoice types={types} value={type} onChange={setType} />
        {file && (
          <FileOptions
            {...{ rows, workbook }}
            value={{ ...how, sheet: sheet ?? '' }}
            onChange={setHow}
          />
        )}
      </div>
      <Failure error={error ?? damage ?? refusal} />
      {file && isEncodingError(refusal?.cause) && (
        <EncodingSamples bytes={file.bytes} onChoose={(encoding) => setHow({ ...how, encoding })} />
      )}
      {file && read && rows && known && type && (
        <Steps
          key={JSON.stringify([type, rows.columns])}
          {...{ tree, type, read, rows, known }}
          primaryKey={described?.primaryKey ?? undefined}
          fileName={file.name}
          source={JSON.stringify([file.serial, how])}
        />
      )}
    </div>
  )
}

/** Unpacks a workbook. Until then it returns the previous file, so that the form keeps its state. */
function useOpened(file: Chosen | undefined): Read<Opened> {
  const [opened, setOpened] = useState<Read<Opened>>({})
  useEffect(() => {
    let isWanted = true
    const show = (read: Read<Opened>): void => {
      if (isWanted) setOpened(read)
    }
    if (!file) show({})
    else
      openFile(file.bytes, `The file "${file.name}"`).then(
        (content) => show({ value: { ...file, content } }),
        (error: Error) => show({ error }),
      )
    return () => {
      isWanted = false
    }
  }, [file])
  return opened
}

/**
 * Reads the known property names of a type. The returned array keeps its identity while its content
 * is unchanged.
 */
function useKnown(type: string | undefined): readonly string[] | undefined {
  const [text, setText] = useState<string>()
  useRead(
    async () => setText(JSON.stringify(type ? await knownProperties(api(), type) : [])),
    [type],
  )
  return useMemo(() => (text === undefined ? undefined : (JSON.parse(text) as string[])), [text])
}

function attempt(read: ReadFile | undefined): Read<Rows> {
  try {
    return { value: read?.() }
  } catch (thrown) {
    return { error: new Error(inWordsOfPage((thrown as Error).message), { cause: thrown }) }
  }
}

function isEncodingError(error: unknown): boolean {
  return hasCode(error, 'invalid_argument') && 'encodings' in error.details
}

interface StepsProps {
  readonly tree: NamespaceTree
  readonly type: string
  readonly primaryKey: string | undefined
  readonly known: readonly string[]
  readonly read: ReadFile
  /** The rows of the file, before the column mapping is applied. */
  readonly rows: Rows
  readonly fileName: string
  /** Changes whenever the file or its parsing options change. */
  readonly source: string
}

function Steps(props: StepsProps): ReactNode {
  const { tree, type, primaryKey, known, read, rows, fileName, source } = props
  const isBranch = tree.kind === 'inner'
  const mayPlace = type === MACHINE && isBranch
  const [mapping, setMapping] = useState<ReadonlyMap<string, string>>(new Map())
  const [choices, setChoices] = useState<Choices>({
    update: false,
    place: mayPlace && rows.rows.every(({ ns }) => ns === undefined),
    prune: false,
    key: '',
  })
  const remap = (next: ReadonlyMap<string, string>): void => {
    setMapping(next)
    // Placing by hostname would ignore the column that the user has just chosen for the namespace.
    if (namesNamespace(next) && !namesNamespace(mapping)) setChoices({ ...choices, place: false })
  }
  const properties = rows.columns.flatMap((column) => (mapping.get(column) ?? column).trim() || [])
  const columns = Object.fromEntries(Array.from(mapping, ([from, name]) => [from, name.trim()]))
  const options = optionsOf(tree.path, {
    ...choices,
    key: properties.includes(choices.key) ? choices.key : '',
  })
  const skips = choices.skip === true && !choices.prune
  return (
    <>
      <h2>Columns</h2>
      <p className="soft">
        {quoted(fileName)} has {count(rows.rows.length, 'row')}. Each column becomes a property.
        Clear a name to omit its column.
      </p>
      <Columns {...{ rows, known, primaryKey }} value={mapping} onChange={remap} />
      <h2>Options</h2>
      <Options
        {...{ properties, mayPlace, isBranch }}
        ns={tree.path}
        value={choices}
        onChange={setChoices}
      />
      <ImportPreview
        key={JSON.stringify([source, columns, options, skips])}
        doneHref={to('namespaces', { ns: options.ns ?? '', type })}
        makePlan={async (work) =>
          await planFile({ type, rows: read(columns), ...options, ...work }, skips)
        }
      />
    </>
  )
}

async function planFile(request: ImportRequest, skips: boolean): Promise<FilePlan> {
  const plan = skips
    ? await planValidRows(api(), request)
    : { ...(await planImport(api(), request)), rejected: [] }
  return { ...plan, rows: request.rows, maySkip: !skips && hasValidRows(request, plan.problems) }
}

function namesNamespace(mapping: ReadonlyMap<string, string>): boolean {
  return [...mapping.values()].includes('ns')
}
