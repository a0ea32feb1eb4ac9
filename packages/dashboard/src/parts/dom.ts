/** How long the browser may take to save a download. */
const SAVE_MS = 60_000
/** Safari ends a composition before its last key event, which only this code identifies. */
const IME_KEY_CODE = 229

export function saveFile(file: Blob, name: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(file)
  link.download = name
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), SAVE_MS)
}

/** A `ref` that focuses its element. `autoFocus` works only once for a document or a dialog. */
export function focus(element: HTMLElement | null): void {
  element?.focus()
}

/** Whether a key belongs to an input method (IME), for example to choose a Chinese word. */
export function isComposing(event: {
  readonly isComposing: boolean
  readonly keyCode: number
}): boolean {
  return event.isComposing || event.keyCode === IME_KEY_CODE
}
