/**
 * Previews the keys that a copy, move, import or delete would change, and then runs the task.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import {
  checkKeys,
  planKeys,
  typeChange,
  writeKeys,
  type KeyPair,
  type KeyPlan,
  type KeyRequest,
} from '@rollcall/inventory/keys'
import { api } from '../../live/connection.ts'
import { foldersAbove } from '../../model/key-text.ts'
import { confirmingClass } from '../../parts/action.tsx'
import { Checkbox } from '../../parts/fields.tsx'
import { Failure } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { useSelection } from '../../parts/selection.tsx'
import type { Column } from '../../parts/table.tsx'
import { count, number, size } from '../../parts/text.tsx'
import { KindTable, Preview, type PlanProps, type Work } from '../transfer/preview.tsx'
import { ValueDifference } from './key-difference.tsx'
import { ComparedTasks } from './key-selection.tsx'

export type PreparedRequest = readonly [KeyRequest, warnings?: readonly string[]]
type Kind = KeyRequest['kind']
type States = Readonly<Partial<Record<KeyPair['state'], string>>>

const WRITTEN: States = { new: 'new', changed: 'changed', equal: 'equal' }
/** The label of the button, the verb of the result, and the words for the states of keys. */
const WORDS: Readonly<Record<Kind, readonly [string, string, States]>> = {
  copy: ['Copy', 'Copied', WRITTEN],
  move: ['Move', 'Moved', WRITTEN],
  import: ['Import', 'Imported', WRITTEN],
  delete: ['Delete', 'Deleted', { extra: 'to delete' }],
  compare: ['', '', { ...WRITTEN, new: 'only here', extra: 'only in the target' }],
}
const PROBLEMS_SHOWN = 100

/** The preview of a task. `read` returns the request, and any warnings about the imported file. */
export function KeyPreview({
  kind,
  version,
  isReady = false,
  read,
}: {
  readonly kind: Kind
  /** A value that changes whenever the request changes, which discards the plan. */
  readonly version?: string
  /**
   * True if the user has already chosen the keys and the target. The preview then starts at once,
   * with Overwrite turned on.
   */
  readonly isReady?: boolean
  readonly read: () => PreparedRequest | Promise<PreparedRequest>
}): ReactNode {
  const [overwrites, setOverwrites] = useState(isReady)
  const makePlan = async ({ signal }: Work): Promise<KeyPlan> => {
    const [request, warnings = []] = await read()
    const plan = await planKeys(api(), { ...request, skipsChanged: !overwrites }, signal)
    const problems = [...plan.problems]
    if (problems.length === 0)
      await checkKeys(api(), plan).catch(({ message }: Error) => problems.push(message))
    return { ...plan, problems, notes: [...warnings, ...plan.notes] }
  }
  const apply = async (plan: KeyPlan, { signal, onProgress }: Work): Promise<string> => {
    const total = plan.writes.length
    const progress = (done: number): void => onProgress({ text: 'Writing', done, total })
    await writeKeys(api(), plan, { signal, onProgress: progress })
    return `${WORDS[kind][1]} ${count(total, 'key')}.`
  }
  return (
    <>
      {kind !== 'compare' && kind !== 'delete' && (
        <Checkbox value={overwrites} onChange={setOverwrites}>
          <b>Overwrite</b> keys that differ in the target
        </Checkbox>
      )}
      <Preview
        key={`${overwrites} ${version}`}
        {...{ noun: kind, isDraft: false, isReady, makePlan, apply, doneHref }}
        inWords={(message) => message.replace(/^Name two keys.*/, 'Name the target key.')}
        View={Changes}
      />
    </>
  )
}

function doneHref({ request, target: { name, isPrefix } }: KeyPlan): string {
  if (!isPrefix) return to('key', { name })
  const isFolder = (request.kind !== 'delete' || request.only) && name.endsWith('/')
  return to('keys', { name: isFolder ? name : (foldersAbove(name).at(-1)?.path ?? '') })
}

function Changes({ plan, onApply }: PlanProps<KeyPlan>): ReactNode {
  const { request, pairs, writes, problems, notes } = plan
  const [label, , states] = WORDS[request.kind]
  const wordOf = ({ state }: KeyPair): string => states[state] ?? state
  const changed = pairs.filter(({ state }) => state === 'changed').length
  const selection = useSelection(pairs, ({ key }) => key)
  const isSelectable = request.kind === 'compare' && request.isPrefix
  const more = problems.length - PROBLEMS_SHOWN
  const columns: readonly Column<KeyPair>[] = [
    { title: 'What', width: 'clamp(5rem, 12vw, 11rem)', cell: (pair) => <b>{wordOf(pair)}</b> },
    { title: 'Key', cell: (pair) => <Details {...pair} /> },
  ]
  return (
    <>
      <h2>Preview</h2>
      <div className="actions">
        <p role="status">
          {problems.length > 0 && <b>This cannot be done yet. </b>}
          {label && writes.length === 0 && `There is nothing to ${request.kind}. `}
          {changed > 0 &&
            `The target has ${count(changed, 'key')} with other content, marked with −. `}
          {changed > 0 &&
            label &&
            request.skipsChanged &&
            'Choose Overwrite to replace that content.'}
          {!label && pairs.every(({ state }) => state === 'equal') && 'Both sides are equal.'}
          {request.kind === 'delete' && 'Only a key with a history can be brought back.'}
        </p>
        {problems.length === 0 && writes.length > 0 && (
          <button className={confirmingClass(label ?? '')} onClick={onApply}>
            {label} {count(writes.length, 'key')}
            {changed > 0 && !request.skipsChanged && ` and overwrite ${number(changed)}`}
          </button>
        )}
      </div>
      {problems.slice(0, PROBLEMS_SHOWN).map((message) => (
        <Failure key={message} error={{ message }} />
      ))}
      {more > 0 && <p className="reason">And {count(more, 'further problem')}.</p>}
      {notes.map((note) => (
        <p key={note} className="caution">
          {note}
        </p>
      ))}
      {isSelectable && <ComparedTasks {...{ plan, selection }} />}
      <KindTable
        selection={isSelectable ? selection : undefined}
        label="Keys"
        all={pairs}
        kinds={Object.values(states)}
        kindOf={wordOf}
        columns={columns}
        keyOf={({ key }) => key}
      />
    </>
  )
}

function Details(pair: KeyPair): ReactNode {
  const { state, key, wanted, stored } = pair
  const change = typeChange(pair)
  return (
    <>
      <bdi>{key}</bdi>
      {state === 'new' && <small>{size(wanted?.value.length ?? 0)}</small>}
      {change && <small>{`${change.stored} → ${change.wanted}`}</small>}
      {state === 'changed' && <ValueDifference before={stored?.value} after={wanted?.value} />}
    </>
  )
}
