/**
 * The configurations to which one connection listens.
 *
 * @module
 */

import type { Waiters } from '../../../http/waiters.ts'
import { namedLookUps } from '../consumers.ts'
import type { GrpcRequest } from '../grpc/calls.ts'
import type { ConfigName } from './configs.ts'
import { watchersFor, type Copy } from './copies.ts'
import { subjectOf, type Notices } from './notices.ts'

interface Listener {
  readonly leave: () => void
  readonly use: Disposable
}

export class Listeners {
  readonly #waiters: Waiters
  readonly #bySubject = new Map<string, Listener>()
  /** Each gives back one of the watchers that the listeners count as. */
  readonly #watchers: (() => void)[] = []

  constructor(waiters: Waiters) {
    this.#waiters = waiters
  }

  /** Adds all or none. Clients repeat their listeners. Throws `limit_exceeded` or `too_many_watchers`. */
  add(request: GrpcRequest, copies: readonly Copy[], notices: Notices): void {
    const { operations, headers, connection } = request
    const added = new Map<string, Copy>()
    for (const copy of copies) {
      const subject = subjectOf(copy.name)
      if (!this.#bySubject.has(subject)) added.set(subject, copy)
    }
    const watchers = watchersFor(this.#bySubject.size + added.size)
    try {
      // The listener of gRPC ends the connections when the node stops.
      while (this.#watchers.length < watchers)
        this.#watchers.push(this.#waiters.enter(operations, () => {}))
    } catch (error) {
      this.#giveBack()
      throw error
    }
    const tenant = copies[0]?.name.tenant ?? ''
    const lookUps = namedLookUps(operations, headers, {
      label: connection.labels['AppName'],
      tenant,
    })
    for (const [subject, copy] of added) {
      const use = lookUps.watch({ keys: [copy.key] })
      this.#bySubject.set(subject, { leave: notices.add(connection, copy), use })
    }
  }

  remove(names: readonly ConfigName[]): void {
    this.#end(names.map(subjectOf))
  }

  close(): void {
    this.#end(this.#bySubject.keys())
  }

  #end(subjects: Iterable<string>): void {
    for (const subject of subjects) {
      const listener = this.#bySubject.get(subject)
      this.#bySubject.delete(subject)
      listener?.leave()
      listener?.use[Symbol.dispose]()
    }
    this.#giveBack()
  }

  #giveBack(): void {
    for (const leave of this.#watchers.splice(watchersFor(this.#bySubject.size))) leave()
  }
}
