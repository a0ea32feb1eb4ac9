/**
 * The form for one Sentinel rule. It saves only if the stored rules are unchanged since it read
 * them. After a conflict, it keeps the user's input.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import { isGatewayKind, type SentinelRule, type SentinelRules } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { adoptRules, putRules, readLatest, type RulesAt } from '../../live/sentinel.ts'
import type { Attempt } from '../../model/attempts.ts'
import {
  labelAt,
  laterIndex,
  mainRuleIndex,
  ruleForm,
  rulesPerCaller,
  withRule,
  type FormField,
  type FormValues,
} from '../../model/rule-form.ts'
import { KIND_NAMES, ruleSentence } from '../../model/rule-sentence.ts'
import { Form, LoadedAction, outcome } from '../../parts/action.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { Failure } from '../../parts/page.tsx'
import { count } from '../../parts/text.tsx'
import { RulesDifference } from './history.tsx'
import { RuleInputs, RuleLists } from './inputs.tsx'
import { NameWarnings } from './name-warnings.tsx'
import { CurrentRates } from './rates.tsx'

/** What a save replaces. */
interface Target {
  readonly base: SentinelRules
  /** The index of the rule in `base`, or -1 for a new rule. */
  readonly index: number
  readonly rule: SentinelRule
  /** How the rules have changed since the form was opened. */
  readonly change?: { readonly title: string; readonly before: readonly SentinelRule[] }
}

export function AddRule({
  label,
  resource,
  ...at
}: RulesAt & { readonly label: string; readonly resource?: string }): ReactNode {
  return (
    <LoadedAction
      needs={writing('sentinel', at.app)}
      label={label}
      load={async () => editorFor(await readLatest(at), resource)}
    />
  )
}

/** Returns the form for the main rule of a resource, or for a new rule if it has none. */
export function editorFor(base: SentinelRules, resource: string | undefined): ReactNode {
  const index = resource ? mainRuleIndex(base, resource) : -1
  const rule = base.rules[index] ?? (resource ? { resource } : {})
  return <Editor first={{ base, index, rule }} />
}

export function editRule(base: SentinelRules, index: number): void {
  outcome.set('')
  const first = { base, index, rule: base.rules[index] ?? {} }
  openDialog(`Edit ${KIND_NAMES[base.kind]}`, <Editor first={first} />)
}

function Editor({ first }: { readonly first: Target }): ReactNode {
  const [target, setTarget] = useState(first)
  const [typed, setTyped] = useState<FormValues>({})
  const [lists, setLists] = useState<SentinelRule>({})
  const [isSplit, setSplit] = useState(false)
  const { base, index, change } = target
  const { kind } = base
  const name = KIND_NAMES[kind]
  const { fields, rule: edited } = ruleForm({ kind, rule: target.rule, typed })
  const rule: SentinelRule = { ...edited, ...lists }
  const saved = isSplit ? rulesPerCaller(kind, rule) : [rule]
  const single = `${index < 0 ? 'adds' : 'changes'} one ${name}`
  const isLocal = kind !== 'authority' && kind !== 'api' && rule['clusterMode'] !== true
  const onType = (key: string, text: string): void => setTyped((all) => ({ ...all, [key]: text }))
  const moveTo = (later: SentinelRules, title: string): number => {
    const isMain =
      index < 0 && 'resource' in first.rule && rule['resource'] === first.rule['resource']
    const at = isMain
      ? mainRuleIndex(later, rule['resource'])
      : laterIndex(base.rules, index, later.rules)
    const moved = { base: later, index: at, rule: later.rules[at] ?? target.rule }
    setTarget({ ...moved, change: { title, before: base.rules } })
    return at
  }
  const save = async (attempt: Attempt): Promise<string> => {
    try {
      await putRules(base, withRule(base.rules, index, ...saved), attempt)
      if (saved.length > 1) return `Saved ${count(saved.length, name)}, one for each caller.`
      return `Saved the ${name}: ${ruleSentence(kind, rule)}.`
    } catch (thrown) {
      if (!hasCode(thrown, 'revision_conflict')) throw withLabel(thrown as Error, fields)
      const isGone = moveTo(await readLatest(base), 'Changed meanwhile:') < 0 && index >= 0
      throw new Error(conflictText(name, isGone), { cause: thrown })
    }
  }
  return (
    <Form
      label="Save"
      effect={`This ${saved.length > 1 ? `saves ${count(saved.length, name)}` : single} on all machines.${isLocal ? ' Each machine counts its own calls.' : ''}`}
      run={(_, attempt) => save(attempt)}
    >
      <RuleInputs fields={fields.filter(({ isRare }) => !isRare)} onType={onType}>
        <CurrentRates app={base.app} {...{ kind, rule }} />
      </RuleInputs>
      <NameWarnings
        {...{ kind, rule, fields, onType }}
        split={{ value: isSplit, onChange: setSplit }}
      />
      <RuleLists kind={kind} value={rule} onChange={setLists} />
      {kind !== 'system' && !isGatewayKind(kind) && (
        <details open={first.rule['clusterMode'] === true || undefined}>
          <summary>More fields</summary>
          <RuleInputs fields={fields.filter(({ isRare }) => isRare)} onType={onType} />
        </details>
      )}
      {change && <p>{change.title}</p>}
      {change && change.before.length + base.rules.length > 0 && (
        <RulesDifference kind={kind} before={change.before} after={base.rules} />
      )}
      {base.revision === 0 && <FirstSave base={base} onAdopted={moveTo} />}
    </Form>
  )
}

function conflictText(name: string, isGone: boolean): string {
  const next = isGone
    ? 'This rule is gone, so Save now adds it'
    : 'Save now applies your input to the changed rules'
  return `Another client has changed the ${name}s as shown above, so nothing was saved. ${next}.`
}

function withLabel(error: Error, fields: readonly FormField[]): Error {
  const { field, reason } = hasCode(error, 'invalid_argument') ? error.details : {}
  const label = typeof field === 'string' && labelAt(field, fields)
  return label && typeof reason === 'string' ? new Error(`${label} ${reason}.`) : error
}

function FirstSave({
  base: { app, kind },
  onAdopted,
}: {
  readonly base: SentinelRules
  readonly onAdopted: (stored: SentinelRules, title: string) => void
}): ReactNode {
  const [result, setResult] = useState<Pick<Error, 'message'>>()
  const name = KIND_NAMES[kind]
  const adopt = async (): Promise<void> => {
    const { skipped, machine } = await adoptRules(app, { kinds: [kind] })
    const stored = await readLatest({ app, kind })
    const title = `Adopted ${count(stored.rules.length, name)} from ${machine}.`
    if (skipped[0])
      setResult({ message: `Nothing was adopted from ${machine}: ${skipped[0].reason}.` })
    if (stored.revision > 0) onAdopted(stored, skipped[0] ? 'Changed meanwhile:' : title)
  }
  return (
    <>
      <p className="notice">
        <span>
          No {name}s are stored yet. Saving replaces all {name}s that the machines have from their
          code or another source.
        </span>
        <button type="button" onClick={() => void adopt().catch(setResult)}>
          Adopt theirs first
        </button>
      </p>
      <Failure error={result} />
    </>
  )
}
