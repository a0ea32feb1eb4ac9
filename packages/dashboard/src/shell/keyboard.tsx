/**
 * The keyboard shortcuts that work on every page.
 *
 * @module
 */

import { outcome } from '../parts/action.tsx'
import { closeDialog, openDialog } from '../parts/dialog.tsx'
import { isComposing } from '../parts/dom.ts'
import { Facts } from '../parts/page.tsx'
import { openSearch } from './search.tsx'

const KEYS = {
  '/': 'Find anything',
  '↓ ↑': 'Go to the next or the previous row',
  '→ ←': 'Expand or collapse a namespace',
  Enter: 'Open the row',
  Tab: 'Go to the next link, field or button',
  Escape: 'Close a dialog or a message',
  '?': 'Show this list',
}

export function listenToKeys(): void {
  addEventListener('keydown', (event) => {
    if (isComposing(event)) return
    if (!event.ctrlKey && !event.metaKey && !event.altKey && handle(event)) event.preventDefault()
  })
}

/** Returns whether the key was used. */
function handle({ key, target }: KeyboardEvent): boolean {
  const element = target as Element
  const dialog = document.querySelector('dialog[open]')
  if (key === 'Escape') outcome.set('')
  if (element.matches('select, textarea, .code, [list], [type=datetime-local]')) return false
  if (key === 'ArrowDown' || key === 'ArrowUp')
    return move(dialog ?? document, element, key === 'ArrowDown' ? 1 : -1)
  if (dialog || element.matches('input')) return false
  if (key === '/') openSearch()
  if (key === '?')
    openDialog(
      'Keys',
      <>
        <Facts of={KEYS} />
        <button onClick={closeDialog}>Close</button>
      </>,
    )
  return key === '/' || key === '?'
}

function move(within: ParentNode, from: Element, by: number): boolean {
  const targetOf = (row: Element | undefined): HTMLElement | null | undefined =>
    row?.querySelector('a, button:not([tabindex="-1"]), input:not([type=checkbox])')
  const rows = [...within.querySelectorAll('[data-index]')].filter(targetOf)
  const next = targetOf(rows[rows.findIndex((row) => row.contains(from)) + by])
  next?.focus()
  return Boolean(next)
}
