import type { MemoryHolder } from './memory-holder.ts'

/** Returns a holder for memory that `read` measures. Without `release`, the memory is only counted. */
export function holderOf(
  read: () => number,
  release: MemoryHolder['release'] = () => {},
): MemoryHolder {
  return {
    get heldBytes() {
      return read()
    },
    release,
  }
}
