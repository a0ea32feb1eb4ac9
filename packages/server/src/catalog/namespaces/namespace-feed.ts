import type { MemoryHolder } from '@rollcall/runtime'
import { type RingLimits, ChangeRing, type RevisionChanges } from '../collections/change-ring.ts'
import { PrefixListeners } from '../kv/prefix-listeners.ts'
import type { NamespaceTable } from './namespace-table.ts'
import {
  bytesOfKept,
  keepChanges,
  ancestriesOf,
  presentChange,
  type KeptChange,
  type TreeChanges,
  type NamespaceChange,
} from './kept-changes.ts'

/** The changes of one revision at a namespace or below. */
export interface NamespaceChanges {
  readonly revision: number
  readonly changes: readonly NamespaceChange[]
  /** The subscriber may not see all of a move, and has to read the tree again. */
  readonly isIncomplete?: true
}

type Listener = (changes: NamespaceChanges) => void

/**
 * The recent changes of the tree, and their subscribers. Namespaces are identified by id, so
 * renames have no effect.
 */
export class NamespaceFeed implements MemoryHolder {
  readonly #ring: ChangeRing<KeptChange>
  readonly #listeners = new PrefixListeners<NamespaceChanges>()
  #revision = 0
  #version = 0

  constructor(limits: RingLimits) {
    this.#ring = new ChangeRing(bytesOfKept, limits)
  }

  get heldBytes(): number {
    return this.#ring.heldBytes
  }

  release(bytes: number): void {
    this.#ring.release(bytes)
  }

  /** Grows with each change of the tree or its content, and with each new view. */
  get version(): number {
    return this.#version
  }

  /** Adds the changes of a revision. The tables must contain them already. */
  append(revision: number, changed: TreeChanges, namespaces: NamespaceTable): void {
    this.#revision = revision
    const changes = keepChanges(changed, namespaces)
    if (changes.length === 0) return
    this.#version += 1
    this.#ring.append({ revision, changes })
    if (!this.#listeners.isEmpty) this.#notify({ revision, changes }, namespaces)
  }

  /** Starts again at the revision of a new view. */
  restart(revision: number): void {
    this.#revision = revision
    this.#version += 1
    this.#ring.restart(revision)
  }

  subscribe(id: string, listener: Listener): () => void {
    return this.#listeners.add(id, listener)
  }

  /**
   * Returns the changes at or below a namespace after `revision`, or undefined if they are unknown.
   * `line` has the current ids from the root to the namespace.
   */
  since(line: readonly string[], revision: number): readonly NamespaceChanges[] | undefined {
    if (revision > this.#revision) return undefined
    return this.#ring.since(revision)?.flatMap((changes) => changesAt(line, changes) ?? [])
  }

  /** All listeners of a namespace get the same object, so they can share its encoding. */
  #notify(changes: RevisionChanges<KeptChange>, namespaces: NamespaceTable): void {
    for (const id of Array.from(this.#listeners.prefixes())) {
      const node = namespaces.get(id)
      const concerned = changesAt(node ? namespaces.place(node).line : [id], changes)
      if (concerned) this.#listeners.notify(id, concerned)
    }
  }
}

/** Returns the changes that concern the last namespace of `line`; undefined if there are none. */
function changesAt(
  line: readonly string[],
  { revision, changes }: RevisionChanges<KeptChange>,
): NamespaceChanges | undefined {
  const own = line.at(-1) ?? ''
  const heard = changes.filter(
    (kept) =>
      ancestriesOf(kept).some((other) => other.includes(own)) ||
      // A move above the namespace moves it too.
      (kept.kind === 'moved' && line.includes(kept.node.id)),
  )
  return heard.length === 0 ? undefined : { revision, changes: heard.map(presentChange) }
}
