/**
 * Searches the values below a prefix for a text, and shows the matching lines.
 *
 * @module
 */

import { useEffect, useMemo, useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { Failure } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { count } from '../../parts/text.tsx'

interface SearchProps {
  readonly prefix: string
  readonly text: string
}

interface Row {
  readonly key: string
  readonly line: number
  readonly text: string
}

interface Progress {
  readonly rows: readonly Row[]
  readonly keys: number
  /** Undefined before the first page, and null after the last. */
  readonly cursor?: string | null
  readonly isStopped?: boolean
  readonly error?: Error | undefined
}

/** The debounce delay. A search reads all values, so it must not start on each keystroke. */
const TYPING_MS = 300
/** The search pauses each time it has found this many more keys. */
const KEYS_AT_ONCE = 1_000
const PAGE = 100

/** Runs one search. To start a new search, give the component a new React `key`. */
export function ValueSearch({ prefix, text }: SearchProps): ReactNode {
  const [progress, setProgress] = useState<Progress>({ rows: [], keys: 0 })
  const { rows, keys, cursor, isStopped, error } = progress
  const isRunning = cursor !== null && !isStopped
  useEffect(() => {
    if (!isRunning) return undefined
    const ended = new AbortController()
    const read = async (): Promise<void> => {
      const next = await withNextPage(progress, { prefix, text }, ended.signal)
      if (!ended.signal.aborted) setProgress(next)
    }
    const timer = setTimeout(() => void read(), cursor ? 0 : TYPING_MS)
    return () => {
      clearTimeout(timer)
      ended.abort()
    }
  }, [progress])
  const columns = useMemo(() => columnsOf({ prefix, text }), [prefix, text])
  const state = isRunning
    ? 'Searching'
    : isStopped
      ? 'Stopped before the end'
      : 'Searched all values'
  return (
    <>
      <div className="actions searching">
        <p role="status">
          {state}: {count(keys, 'key')} found.
        </p>
        {isRunning && <progress aria-label="Search" />}
        {cursor !== null && (
          <button
            onClick={() => setProgress({ ...progress, isStopped: isRunning, error: undefined })}
          >
            {isRunning ? 'Stop' : 'Continue'}
          </button>
        )}
      </div>
      <Failure error={error} />
      <Table
        label="Lines"
        rows={{ value: rows }}
        columns={columns}
        keyOf={({ key, line }) => `${line} ${key}`}
      />
    </>
  )
}

async function withNextPage(
  before: Progress,
  { prefix, text }: SearchProps,
  signal: AbortSignal,
): Promise<Progress> {
  const { cursor } = before
  const query = { prefix, valueContains: text, keysOnly: true, limit: PAGE, signal }
  try {
    const { entries, next } = await api().kv.list({ ...query, ...(cursor && { cursor }) })
    const rows = entries.flatMap(({ key, lines = [] }) => lines.map((line) => ({ key, ...line })))
    const keys = before.keys + entries.length
    const hasEnough = Math.floor(keys / KEYS_AT_ONCE) > Math.floor(before.keys / KEYS_AT_ONCE)
    return {
      rows: [...before.rows, ...rows],
      keys,
      cursor: next,
      isStopped: hasEnough && next !== null,
    }
  } catch (error) {
    return { ...before, isStopped: true, error: error as Error }
  }
}

function columnsOf({ prefix, text: wanted }: SearchProps): readonly Column<Row>[] {
  const match = new RegExp(`(${wanted.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`)})`, 'iu')
  return [
    {
      title: 'Key and line',
      width: '40%',
      cell: ({ key, line }) => (
        <a href={to('key', { name: key, line: String(line) })}>
          {key.slice(prefix.length) || key}
          <span className="soft">:{line}</span>
        </a>
      ),
    },
    {
      title: 'Text',
      cell: ({ text }) => (
        <code>
          {text
            .split(match)
            .map((part, at) => (at % 2 === 1 ? <mark key={at}>{part}</mark> : part))}
        </code>
      ),
    },
  ]
}
