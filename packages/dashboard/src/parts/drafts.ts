/**
 * Protects unsaved input. Escape, Back, links and reloads ask before they discard the input.
 *
 * @module
 */

import { useLayoutEffect } from 'react'

const QUESTION = 'Discard your input? It is not saved yet.'

const editors = new Set<() => boolean>()
let isDiscarding = false

addEventListener('beforeunload', (event) => {
  if (!isDiscarding && hasDraft()) event.preventDefault()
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

/** Lets the next reload happen without a question. */
export function discardDrafts(): void {
  isDiscarding = true
}

export function hasDraft(): boolean {
  return [...editors].some((isUnsaved) => isUnsaved())
}
