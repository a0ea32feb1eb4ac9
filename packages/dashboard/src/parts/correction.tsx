import { useEffect, useState, type ReactNode } from 'react'
import type { TextDoubt } from '@rollcall/protocol'
import type { Field } from './action.tsx'
import { TextField, type ControlledProps } from './fields.tsx'
import { quoted } from './text.tsx'

interface CorrectionProps extends ControlledProps<string> {
  /** The name of the field, which starts the warning. */
  readonly subject: string
  readonly check: (value: string) => TextDoubt | undefined
}

/** Unfinished text is often doubtful, so the warning waits for a pause in typing. */
const PAUSE_MS = 500

/**
 * Warns about the value of a field, and offers a corrected value. Place it directly after the
 * element that contains the input, which gets the focus after a correction.
 */
export function Correction({ subject, check, value, onChange }: CorrectionProps): ReactNode {
  const [settled, setSettled] = useState(value)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), PAUSE_MS)
    return () => clearTimeout(timer)
  }, [value])
  const doubt = check(settled) && check(value)
  const suggestion = doubt?.suggestion
  const accept = (button: HTMLElement, corrected: string): void => {
    const field = button.closest('.correction')?.previousElementSibling
    field?.querySelector<HTMLElement>('input, textarea')?.focus()
    onChange(corrected)
  }
  return (
    <div className="correction" aria-live="polite">
      {doubt && (
        <div className="caution">
          <bdi>{subject}</bdi> {doubt.reason}.{' '}
          {suggestion !== undefined && (
            <button
              type="button"
              className="inline"
              onClick={({ currentTarget }) => accept(currentTarget, suggestion)}
            >
              Use {quoted(suggestion)}
            </button>
          )}
        </div>
      )}
    </div>
  )
}

/** Returns a `View` for a text field of an action, which offers corrections. */
export function checkedField(
  subject: string,
  check: CorrectionProps['check'],
): (field: Field) => ReactNode {
  return function CheckedField({ label, value: first = '', example, isRequired }) {
    const [value, onChange] = useState(String(first))
    return (
      <div>
        <TextField required={isRequired} placeholder={example} {...{ label, value, onChange }} />
        <Correction {...{ subject, check, value, onChange }} />
      </div>
    )
  }
}
