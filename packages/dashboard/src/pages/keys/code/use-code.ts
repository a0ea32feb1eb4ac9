/**
 * Puts the editor into an element, and checks its text after each pause in typing.
 *
 * @module
 */

import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react'
import type { KeyFormat } from '@rollcall/protocol'
import type { SyntaxVerdict } from '../../../model/syntax.ts'
import { checkSyntax } from './check-syntax.ts'
import type { CodeView, CodeViewState } from './code-view.ts'

export interface Code extends SyntaxVerdict {
  readonly host: RefObject<HTMLDivElement | null>
  /** Undefined until the script has loaded. */
  readonly view: CodeView | undefined
  readonly error: Error | undefined
}

const PAUSE_MS = 400
const UNLOADED = 'The node did not send the editor. Reload the tab.'

export function useCode({ text, isEditing }: CodeViewState, format: KeyFormat | undefined): Code {
  const host = useRef<HTMLDivElement>(null)
  const [view, setView] = useState<CodeView>()
  const [error, setError] = useState<Error>()
  const [edits, setEdits] = useState(0)
  const [checked, setChecked] = useState<SyntaxVerdict>({})
  useEffect(() => {
    import('./code-view.ts').then(
      ({ CodeView }) =>
        host.current && setView(new CodeView(host.current, () => setEdits((sum) => sum + 1))),
      () => setError(new Error(UNLOADED)),
    )
  }, [])
  useEffect(() => () => view?.destroy(), [view])
  useLayoutEffect(() => view?.show({ text, isEditing }), [view, text, isEditing])
  const shownFormat = format ?? checked.format
  useLayoutEffect(() => view?.highlight(shownFormat), [view, shownFormat])
  useLayoutEffect(() => view?.mark(checked.fault), [view, checked])
  useLayoutEffect(() => view?.markLookAlikes(checked.lookAlike && checked.format), [view, checked])
  useEffect(() => {
    if (!view) return undefined
    const outdated = new AbortController()
    const check = (after: string): void => {
      // Do not report a syntax error before the user has typed anything.
      if (after === '') setChecked({})
      else
        checkSyntax({ format, before: text, after }, outdated.signal).then(setChecked, () =>
          // The review checks again, and reports a failure.
          setChecked({}),
        )
    }
    const timer = setTimeout(() => check(view.text), isEditing ? PAUSE_MS : 0)
    return () => {
      clearTimeout(timer)
      outdated.abort()
    }
  }, [view, text, isEditing, format, edits])
  return { host, view, error, ...checked }
}
