/**
 * The value of a key in the editor, for reading or editing.
 *
 * @module
 */

import { useEffect, useRef, useState, type ReactNode } from 'react'
import {
  KEY_FORMATS,
  keyFormatOf,
  NACOS_PREFIX,
  NACOS_TYPES,
  nacosFlagsOf,
  nacosTypeOf,
} from '@rollcall/protocol'
import type { KeyRead } from './read-key.ts'
import { outcome } from '../../parts/action.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { useDraft } from '../../parts/drafts.ts'
import { SelectField, submitting } from '../../parts/fields.tsx'
import { Failure } from '../../parts/page.tsx'
import { useCode, type Code } from './code/use-code.ts'
import { rebased } from './key-draft.ts'
import { verdictText, Review } from './key-review.tsx'

interface EditorProps {
  readonly name: string
  /**
   * The state of the key. During an edit, its state when the edit began. Undefined for a new key.
   */
  readonly read?: KeyRead
  /** The present state of the key, which another client may have changed during the edit. */
  readonly latest?: KeyRead | undefined
  readonly text: string
  readonly isEditing: boolean
  /** The line on which the cursor starts. */
  readonly line?: string | undefined
  readonly onEnd: (how: 'saved' | 'cancelled') => void
  /** Further fields of the form. */
  readonly children?: ReactNode
}

export function KeyEditor(props: EditorProps): ReactNode {
  const { name, read, latest, text, isEditing, line, onEnd, children } = props
  const [type, setType] = useState<string>()
  const isConfig = name.startsWith(NACOS_PREFIX)
  const newFlags = isConfig ? nacosFlagsOf(name, type) : undefined
  const flags = newFlags ?? read?.flags
  const code = useCode({ text, isEditing }, keyFormatOf(name, flags))
  const { view } = code
  const hasEnded = useRef(false)
  const isChanged = (): boolean => type !== undefined || (view?.text ?? text) !== text
  useDraft(() => isEditing && !hasEnded.current && isChanged())
  useEffect(() => {
    if (line) view?.focus({ line: Number.parseInt(line, 10) || 1 })
  }, [view])
  // The button that began or ended the edit has been removed, so move the focus to the editor.
  useEffect(() => {
    if (read && (isEditing || hasEnded.current)) view?.focus()
    hasEnded.current = false
    // Close the message about the last action, which would cover the buttons.
    if (isEditing) outcome.set('')
  }, [view, isEditing])
  const end = (how: 'saved' | 'cancelled'): void => {
    hasEnded.current = true
    setType(undefined)
    onEnd(how)
  }
  const review = (): void => {
    if (!view || !isEditing) return
    const own = { key: name, value: new TextEncoder().encode(view.text), read, newFlags }
    const draft = latest ? rebased(own, latest, 'edit') : own
    const edit = { onBack: view.focus.bind(view), onSaved: () => end('saved') }
    openDialog('Review', <Review {...{ draft, edit }} />)
  }
  return (
    <form
      className={isEditing ? 'key-editor editing' : 'key-editor'}
      onSubmit={submitting(review)}
      onKeyDown={(event) => {
        if (event.key !== 's' || !(event.ctrlKey || event.metaKey) || event.altKey) return
        event.preventDefault()
        event.currentTarget.requestSubmit()
      }}
    >
      {isEditing && (
        <div className="fields">
          {children}
          {isConfig && (
            <SelectField
              label="Type"
              options={NACOS_TYPES}
              value={nacosTypeOf(name, flags)}
              onChange={setType}
            />
          )}
        </div>
      )}
      <Failure error={code.error} />
      <div className="code" ref={code.host} />
      <Bar {...code} onCancel={isEditing ? () => end('cancelled') : undefined} />
    </form>
  )
}

/** The status line and buttons below the editor. `onCancel` is defined only during an edit. */
function Bar({
  view,
  format,
  fault,
  lookAlike,
  onCancel,
}: Code & { readonly onCancel: (() => void) | undefined }): ReactNode {
  const place = fault ?? lookAlike
  const isWarning = fault ? fault.isSpringOnly : lookAlike && true
  return (
    <div className="actions">
      <p role="status" className={place ? 'fault' : 'soft'} data-warning={isWarning}>
        {format &&
          (place ? verdictText(format, { fault, lookAlike }) : `Valid ${KEY_FORMATS[format]}`)}
      </p>
      {format && lookAlike && onCancel && (
        <button type="button" onClick={() => view?.replaceLookAlikes(format)}>
          Replace look-alikes
        </button>
      )}
      {place && (
        <button type="button" onClick={() => view?.focus(place)}>
          Go to line {place.line}
        </button>
      )}
      <button type="button" onClick={() => view?.find()}>
        Find
      </button>
      {onCancel && (
        <>
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
          <button className="primary">Review</button>
        </>
      )}
    </div>
  )
}
