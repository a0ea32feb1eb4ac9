/** A `ref` that focuses its element. `autoFocus` works only once for a document or a dialog. */
export function focus(element: HTMLElement | null): void {
  element?.focus()
}
