/**
 * Input that is not saved yet. Escape, Back, a link and a reload ask before they discard it.
 *
 * @module
 */

import { useLayoutEffect } from 'react'

const QUESTION = 'Discard your input? It is not saved yet.'

const editors = new Set<() => boolean>()

addEventListener('beforeunload', (event) => {
  if (hasDraft()) event.preventDefault()
})

/** Guards a component while it is shown. `isUnsaved` is called when the user is about to leave. */
export function useDraft(isUnsaved: () => boolean): void {
  useLayoutEffect(() => {
    editors.add(isUnsaved)
    return () => void editors.delete(isUnsaved)
  })
}

/** Returns whether the user may leave the page. Asks only if input would be lost. */
export function mayLeave(): boolean {
  return !hasDraft() || mayDiscard()
}

export function mayDiscard(): boolean {
  return confirm(QUESTION)
}

function hasDraft(): boolean {
  return [...editors].some((isUnsaved) => isUnsaved())
}
