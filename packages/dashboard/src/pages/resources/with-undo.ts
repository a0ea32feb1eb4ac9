import type { Need, ResourceChange } from '@rollcall/protocol'
import { writing } from '../../live/identity.ts'
import { outcome } from '../../parts/action.tsx'
import type * as Inventory from '../transfer/with-inventory.ts'

/** Whether the user may write a namespace that the change has touched. */
export function mayUndo(change: ResourceChange, may: (need: Need) => boolean): boolean {
  const { edits, deletedNamespaces = [] } = change
  const paths = [
    ...edits.flatMap(({ ns }) => ns ?? []),
    ...deletedNamespaces.map(({ path }) => path),
  ]
  return paths.some((path) => may(writing('namespaces', path)))
}

/** Returns a handler that first loads the script of the undo. */
export function withUndo(use: (inventory: typeof Inventory) => void | Promise<void>): () => void {
  return () => {
    outcome.set('')
    import('../transfer/with-inventory.ts')
      .then(use)
      .catch(({ message }: Error) => outcome.set(`Reading the change failed: ${message}`))
  }
}
