/**
 * The one dialog that is open. The browser keeps the focus inside, and closes it with Escape.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { Store } from '../live/store.ts'

const open = new Store<
  { readonly title: string; readonly content: ReactNode; readonly serial: number } | undefined
>(undefined)
let serial = 0

export function openDialog(title: string, content: ReactNode): void {
  open.set({ title, content, serial: (serial += 1) })
}

export function closeDialog(): void {
  document.querySelector('dialog')?.close()
}

export function Dialog(): ReactNode {
  const dialog = open.use()
  // The event arrives later, when another dialog may be open.
  const onClose = (): void => {
    if (open.value === dialog) open.set(undefined)
  }
  return (
    dialog && (
      <dialog key={dialog.serial} ref={show} aria-labelledby="dialog-title" onClose={onClose}>
        <h2 id="dialog-title">{dialog.title}</h2>
        {dialog.content}
      </dialog>
    )
  )
}

function show(element: HTMLDialogElement | null): void {
  element?.showModal()
}
