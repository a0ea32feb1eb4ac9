/** How long the browser may take to save a download. */
const SAVE_MS = 60_000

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
