/**
 * A lazy pass over many items that selects some of them. It can be read only once.
 *
 * A plain iteration returns only when it has found a match, which may take a pass over the whole
 * registry. Work in time slices therefore reads `withGaps`.
 */
export class Scan<Item extends object> implements Iterable<Item> {
  /** Yields undefined for each item that is not selected, so that the reader can pause. */
  readonly withGaps: Iterable<Item | undefined>

  constructor(withGaps: Iterable<Item | undefined>) {
    this.withGaps = withGaps
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (const item of this.withGaps) if (item) yield item
  }
}
