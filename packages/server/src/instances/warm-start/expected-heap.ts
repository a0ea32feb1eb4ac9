import { join } from 'node:path'
import { unlessRefused } from '@rollcall/runtime'
import { withFile } from './disk.ts'
import type { WarmStartFiles } from './files.ts'

/** With the garbage of a start, a small instance takes this many times the size of its line. */
const HEAP_PER_FILE_BYTE = 4.5

/**
 * Estimates by how much the heap grows while a node loads its instances. The files repeat each other's
 * instances, so only the largest counts.
 */
export async function expectedHeapBytes({ disk, folder }: WarmStartFiles): Promise<number> {
  let largestBytes = 0
  for (const name of await disk.list(folder)) {
    if (!name.startsWith('instances') || !name.endsWith('.ndjson')) continue
    const facts = await unlessRefused(
      withFile(disk.open(join(folder, name), 'r'), (file) => file.stat()),
    )
    largestBytes = Math.max(largestBytes, facts?.size ?? 0)
  }
  return HEAP_PER_FILE_BYTE * largestBytes
}
