/**
 * The history of one kind of rule, with the changes that each version made.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { signerText, type SentinelRulesHistory } from '@rollcall/protocol'
import { writing } from '../../live/identity.ts'
import { readHistory, readLatest, rollBackRules, type RulesAt } from '../../live/sentinel.ts'
import { useRead } from '../../live/use-read.ts'
import { KIND_NAMES, rulesText, type RulesChange } from '../../model/rule-sentence.ts'
import { Form, LoadedAction } from '../../parts/action.tsx'
import { closeDialog, openDialog } from '../../parts/dialog.tsx'
import { Failure } from '../../parts/page.tsx'
import { Ago, count } from '../../parts/text.tsx'
import { Difference } from '../keys/key-difference.tsx'

type Stored = SentinelRulesHistory['versions'][number]

export function openHistory(at: RulesAt): void {
  openDialog(`History of the ${KIND_NAMES[at.kind]}s`, <RulesHistory {...at} />)
}

function RulesHistory(at: RulesAt): ReactNode {
  const { value, error } = useRead(() => readHistory(at), [])
  return (
    <>
      <Failure error={error} />
      {value?.versions.length === 0 && <p>No {KIND_NAMES[at.kind]}s were stored yet.</p>}
      {value?.versions.map((version, index, all) => (
        <Version key={version.revision} {...{ at, version, index }} earlier={all[index + 1]} />
      ))}
      <div className="actions">
        <button onClick={closeDialog}>Close</button>
      </div>
    </>
  )
}

export function RulesDifference(props: RulesChange): ReactNode {
  const [before, after] = rulesText(props)
  return <Difference before={before} after={after} />
}

interface VersionProps {
  readonly at: RulesAt
  readonly version: Stored
  readonly earlier: Stored | undefined
  readonly index: number
}

function Version({ at, version, earlier, index }: VersionProps): ReactNode {
  const { revision, principal, rules } = version
  const [isOpen, setOpen] = useState(false)
  return (
    <details className="version" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>
          <Ago at={version.at} />
        </b>
        {principal && <bdi> by {signerText(version)}</bdi>}
        {index === 0 && ', current'}{' '}
        <span className="soft">
          {rules ? count(rules.length, 'rule') : 'no longer managed'}, revision {revision}
        </span>
      </summary>
      {isOpen && (
        <RulesDifference kind={at.kind} before={earlier?.rules ?? []} after={rules ?? []} />
      )}
      {isOpen && rules && index > 0 && <RollBack {...{ at, revision, rules }} />}
    </details>
  )
}

function RollBack({
  at,
  revision,
  rules,
}: Pick<VersionProps, 'at'> & Required<Pick<Stored, 'revision' | 'rules'>>): ReactNode {
  const name = KIND_NAMES[at.kind]
  return (
    <LoadedAction
      needs={writing('sentinel', at.app)}
      label="Roll back to this version"
      load={async () => {
        const base = await readLatest(at)
        return (
          <Form
            label="Roll back"
            effect={`This replaces the ${name}s on all machines with those of revision ${revision}.`}
            run={(_, attempt) => rollBackRules(base, revision, attempt)}
            done={`Rolled back to ${count(rules.length, name)}.`}
          >
            <RulesDifference kind={at.kind} before={base.rules} after={rules} />
          </Form>
        )
      }}
    />
  )
}
