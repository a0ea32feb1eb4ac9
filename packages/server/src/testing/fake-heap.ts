import type { Heap } from '../bridges/index.ts'

/** A heap whose sizes a test sets. */
export class FakeHeap implements Heap {
  liveBytes = 0
  garbageBytes = 0
  /** Those that were requested. */
  collections = 0
  pauses = 0
  #listener: ((event: 'started' | 'ended') => void) | undefined

  usedBytes(): number {
    return this.liveBytes + this.garbageBytes
  }

  collect(): Promise<void> {
    this.collections += 1
    this.garbageBytes = 0
    return Promise.resolve()
  }

  collectInPause(): void {
    this.pauses += 1
    this.garbageBytes = 0
  }

  onCollection(listener: (event: 'started' | 'ended') => void): Disposable {
    this.#listener = listener
    return { [Symbol.dispose]: () => (this.#listener = undefined) }
  }

  /** A collection that V8 starts. Another thread frees `lateBytes` afterwards. */
  collectByItself(lateBytes = 0): void {
    this.garbageBytes = lateBytes
    this.#listener?.('ended')
  }

  startCollection(): void {
    this.#listener?.('started')
  }
}
