/**
 * The modal dialog, of which at most one is open. The browser keeps the focus inside it. The dialog
 * closes on Escape and when the page changes. If its fields were changed, it asks first.
 *
 * @module
 */

import { useLayoutEffect, useRef, type ReactNode } from 'react'
import { Store } from '../live/store.ts'
import { isComposing } from './dom.ts'
import { mayDiscard, useDraft } from './drafts.ts'
import { route } from './route.ts'

export interface DialogOptions {
  /** True if the fields are never saved, as in a search. The dialog then closes without asking. */
  readonly savesNothing?: boolean | undefined
  /** The `Route.visit` of the page that requested the dialog. Default: the current visit. */
  readonly visit?: number | undefined
}

interface Opened extends DialogOptions {
  readonly title: string
  readonly content: ReactNode
  readonly serial: number
}

const open = new Store<Opened | undefined>(undefined)
let serial = 0

/** Opens a dialog, unless the user has left the page that requested it. */
export function openDialog(title: string, content: ReactNode, options: DialogOptions = {}): void {
  const { savesNothing, visit = route.value.visit } = options
  if (visit === route.value.visit)
    open.set({ title, content, savesNothing, visit, serial: (serial += 1) })
}

export function closeDialog(): void {
  document.querySelector('dialog')?.close()
}

export function Dialog(): ReactNode {
  const opened = open.use()
  const { visit } = route.use()
  return opened?.visit === visit && <Modal key={opened.serial} opened={opened} />
}

function Modal({ opened }: { readonly opened: Opened }): ReactNode {
  const element = useRef<HTMLDialogElement>(null)
  const first = useRef('')
  useLayoutEffect(() => {
    element.current?.showModal()
    first.current = valuesIn(element.current)
  }, [])
  const isUnsaved = (): boolean =>
    !opened.savesNothing &&
    element.current?.open === true &&
    valuesIn(element.current) !== first.current
  useDraft(isUnsaved)
  useLayoutEffect(() => {
    // Handle Escape here, because a browser lets a page prevent only one `cancel` event in a row.
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape' || isComposing(event) || !isUnsaved()) return
      event.preventDefault()
      if (mayDiscard()) closeDialog()
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [])
  return (
    <dialog
      ref={element}
      aria-labelledby="dialog-title"
      // Handles the Back gesture on a phone.
      onCancel={(event) => {
        if (event.cancelable && isUnsaved() && !mayDiscard()) event.preventDefault()
      }}
      // The `close` event arrives later, when another dialog may already be open.
      onClose={() => {
        if (open.value === opened) open.set(undefined)
      }}
    >
      <h2 id="dialog-title">{opened.title}</h2>
      {opened.content}
    </dialog>
  )
}

function valuesIn(dialog: HTMLDialogElement | null): string {
  const fields = dialog?.querySelectorAll<HTMLInputElement>('input, textarea, select') ?? []
  return JSON.stringify(Array.from(fields, ({ value }) => value))
}
