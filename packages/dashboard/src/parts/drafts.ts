/**
 * Protects unsaved input. Escape, Back, links and reloads ask before they discard the input.
 *
 * @module
 */

import { useLayoutEffect } from 'react'

const QUESTION = 'Discard your input? It is not saved yet.'

/** The question of each guarded component, by the function that says whether to ask it. */
const editors = new Map<() => boolean, string>()
let isDiscarding = false

addEventListener('beforeunload', (event) => {
  if (!isDiscarding && hasDraft()) event.preventDefault()
})

/** Guards a component while it is shown. `isUnsaved` is called when the user is about to leave. */
export function useDraft(isUnsaved: () => boolean, question = QUESTION): void {
  useLayoutEffect(() => {
    editors.set(isUnsaved, question)
    return () => void editors.delete(isUnsaved)
  })
}

/** Returns whether the user may leave the page. Asks only if input would be lost. */
export function mayLeave(): boolean {
  return !hasDraft() || mayDiscard()
}

export function mayDiscard(): boolean {
  const questions = [...editors].flatMap(([isUnsaved, question]) => (isUnsaved() ? question : []))
  return confirm(questions.find((question) => question !== QUESTION) ?? QUESTION)
}

/** Lets the next reload happen without a question. */
export function discardDrafts(): void {
  isDiscarding = true
}

export function hasDraft(): boolean {
  return [...editors.keys()].some((isUnsaved) => isUnsaved())
}
