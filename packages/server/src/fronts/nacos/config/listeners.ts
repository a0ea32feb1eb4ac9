/**
 * The configurations to which one connection listens.
 *
 * @module
 */

import { ConnectionWatchers, type Waiters } from '../../../http/waiters.ts'
import { namedLookUps } from '../consumers.ts'
import type { GrpcRequest } from '../grpc/calls.ts'
import type { ConfigName } from './configs.ts'
import { checkListeners, type Copy } from './copies.ts'
import { subjectOf, type Notices } from './notices.ts'

interface Listener {
  readonly leave: () => void
  readonly use: Disposable
}

export class Listeners {
  readonly #watchers: ConnectionWatchers
  readonly #bySubject = new Map<string, Listener>()

  constructor(waiters: Waiters) {
    this.#watchers = new ConnectionWatchers(waiters, 'keys')
  }

  /** Adds all or none. Clients repeat their listeners. Throws `limit_exceeded` or `too_many_watchers`. */
  add(request: GrpcRequest, copies: readonly Copy[], notices: Notices): void {
    const { operations, headers, connection } = request
    const added = new Map<string, Copy>()
    for (const copy of copies) {
      const subject = subjectOf(copy.name)
      if (!this.#bySubject.has(subject)) added.set(subject, copy)
    }
    const count = this.#bySubject.size + added.size
    checkListeners(count)
    this.#watchers.growTo(count, operations)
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
    this.#watchers.shrinkTo(this.#bySubject.size)
  }
}
