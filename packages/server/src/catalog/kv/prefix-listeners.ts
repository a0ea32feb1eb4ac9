class Topic<Message> {
  /** In the order in which they were added, each with its number. */
  readonly #listeners = new Map<(message: Message) => void, number>()
  #added = 0

  get size(): number {
    return this.#listeners.size
  }

  add(listener: (message: Message) => void): void {
    this.#listeners.set(listener, (this.#added += 1))
  }

  delete(listener: (message: Message) => void): void {
    this.#listeners.delete(listener)
  }

  /** Skips listeners that were added or removed meanwhile. */
  notify(message: Message): void {
    const last = this.#added
    for (const [listener, number] of this.#listeners) {
      if (number > last) return
      listener(message)
    }
  }
}

/**
 * Listeners by prefix. Finding the listeners of a key needs one look-up for each distinct length of
 * a prefix, however many listeners there are.
 */
export class PrefixListeners<Message> {
  readonly #topics = new Map<string, Topic<Message>>()
  /** The number of prefixes by length. */
  readonly #lengths = new Map<number, number>()

  get isEmpty(): boolean {
    return this.#topics.size === 0
  }

  /** Returns a function that removes the listener; calling it again has no effect. */
  add(prefix: string, listener: (message: Message) => void): () => void {
    const topic = this.#topics.get(prefix) ?? this.#open(prefix)
    // The same function may be added several times.
    const own = (message: Message) => {
      listener(message)
    }
    topic.add(own)
    return () => {
      topic.delete(own)
      if (topic.size === 0 && this.#topics.get(prefix) === topic) this.#close(prefix)
    }
  }

  /** Returns the prefixes of a key that have listeners. */
  prefixesOf(key: string): readonly string[] {
    const found: string[] = []
    for (const length of this.#lengths.keys()) {
      if (length > key.length) continue
      const prefix = key.slice(0, length)
      if (this.#topics.has(prefix)) found.push(prefix)
    }
    return found
  }

  /** Returns all prefixes with listeners, unsorted. */
  prefixes(): Iterable<string> {
    return this.#topics.keys()
  }

  notify(prefix: string, message: Message): void {
    this.#topics.get(prefix)?.notify(message)
  }

  #open(prefix: string): Topic<Message> {
    const topic = new Topic<Message>()
    this.#topics.set(prefix, topic)
    this.#lengths.set(prefix.length, (this.#lengths.get(prefix.length) ?? 0) + 1)
    return topic
  }

  #close(prefix: string): void {
    this.#topics.delete(prefix)
    const left = (this.#lengths.get(prefix.length) ?? 0) - 1
    if (left > 0) this.#lengths.set(prefix.length, left)
    else this.#lengths.delete(prefix.length)
  }
}
