/**
 * The warnings about mistyped names in the form of a rule, each with its correction.
 *
 * @module
 */

import { sentinelNameWarnings, type SentinelRule, type SentinelRuleKind } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { rulesPerCaller, type FormField } from '../../model/rule-form.ts'
import { Checkbox, type ControlledProps } from '../../parts/fields.tsx'
import { quoted } from '../../parts/text.tsx'

interface NameWarningsProps {
  readonly kind: SentinelRuleKind
  readonly rule: SentinelRule
  readonly fields: readonly FormField[]
  readonly onType: (key: string, text: string) => void
  /** Whether the form saves one rule for each caller. */
  readonly split: ControlledProps<boolean>
}

export function NameWarnings({ kind, rule, fields, onType, split }: NameWarningsProps): ReactNode {
  const rules = rulesPerCaller(kind, rule).length
  const warnings = sentinelNameWarnings(kind, rule).map(({ field, message, corrections }) => {
    const key = fields.find(({ path }) => path === field)?.key
    const [correction = ''] = corrections
    return (
      key && (
        <div key={key} className="caution">
          <p>{message}</p>
          {corrections.length === 1 ? (
            <button type="button" onClick={() => onType(key, correction)}>
              Use {quoted(correction)}
            </button>
          ) : (
            rules > 1 && (
              <Checkbox {...split}>Save as {rules} rules, each with this threshold</Checkbox>
            )
          )}
        </div>
      )
    )
  })
  return (
    <div className="name-warnings" aria-live="polite">
      {warnings}
    </div>
  )
}
