/**
 * Runs a limited number of asynchronous tasks at a time.
 *
 * @module
 */

/**
 * Calls `act` for each item in order, up to `width` at a time. Starts no further calls once one
 * resolves to false or rejects. Waits for all started calls, then rejects if one of them did.
 */
export async function eachOf<T>(
  items: Iterable<T>,
  width: number,
  act: (item: T) => Promise<boolean>,
): Promise<void> {
  const rest = items[Symbol.iterator]()
  let going = true
  const worker = async () => {
    while (going) {
      const next = rest.next()
      if (next.done === true) return
      // A rejection is a bug, which the other items would only repeat.
      const proceed = await act(next.value).catch((error: unknown) => {
        going = false
        throw error
      })
      going &&= proceed
    }
  }
  const ends = await Promise.allSettled(Array.from({ length: width }, worker))
  for (const end of ends) if (end.status === 'rejected') throw end.reason
}
