import { outcome } from '../../parts/action.tsx'
import type * as Inventory from '../transfer/with-inventory.ts'

/** Returns a handler that first loads the script of the undo. */
export function withUndo(use: (inventory: typeof Inventory) => void | Promise<void>): () => void {
  return () => {
    outcome.set('')
    import('../transfer/with-inventory.ts')
      .then(use)
      .catch(({ message }: Error) => outcome.set(`Reading the change failed: ${message}`))
  }
}
