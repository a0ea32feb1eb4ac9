/**
 * The one dialog that is open. The browser keeps the focus inside. It closes with Escape and when
 * the page changes, after a question if its fields were changed.
 *
 * @module
 */

import { useLayoutEffect, useRef, type ReactNode } from 'react'
import { Store } from '../live/store.ts'
import { mayDiscard, useDraft } from './drafts.ts'
import { route } from './route.ts'

export interface DialogOptions {
  /** For fields that are never saved, such as those of a search. */
  readonly savesNothing?: boolean | undefined
  /** The visit of the page that has asked for the dialog. Default: the present one. */
  readonly visit?: number | undefined
}

interface Opened extends DialogOptions {
  readonly title: string
  readonly content: ReactNode
  readonly serial: number
}

const open = new Store<Opened | undefined>(undefined)
let serial = 0

/** Does nothing if the user has left the page that has asked for the dialog. */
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
    // A browser lets a page refuse only one `cancel` event in a row, so the key is handled here.
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape' || event.isComposing || !isUnsaved()) return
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
      // The Back gesture of a phone.
      onCancel={(event) => {
        if (event.cancelable && isUnsaved() && !mayDiscard()) event.preventDefault()
      }}
      // The event arrives later, when another dialog may be open.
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
