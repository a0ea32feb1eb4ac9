/**
 * The configurations to which one connection listens.
 *
 * @module
 */

import { ConnectionWatchers, type Waiters } from '../../../http/waiters.ts'
import { namedLookUps } from '../consumers.ts'
import type { GrpcRequest } from '../grpc/calls.ts'
import { configNameIn, type ConfigName } from './configs.ts'
import { checkListeners, type Copy } from './copies.ts'
import { subjectOf, type Notices } from './notices.ts'

interface Listener {
  /** What the client has last named or been sent. */
  copy: Pick<Copy, 'key' | 'state'>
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
      const known = this.#bySubject.get(subject)
      if (known) known.copy = copy
      else added.set(subject, copy)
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
      const isCurrent = (): boolean => listener.copy.state() === 'usable'
      const use = lookUps.watch({ keys: [copy.key], isCurrent })
      const listener: Listener = { copy, leave: notices.add(connection, copy), use }
      this.#bySubject.set(subject, listener)
    }
  }

  /** The client is being sent the present content. Not every client names its MD5 soon after. */
  noteSent({ operations, body }: GrpcRequest): void {
    const listener = this.#bySubject.get(subjectOf(configNameIn(body)))
    if (!listener) return
    const { key } = listener.copy
    const { keyTexts } = operations.catalog
    listener.copy = { key, state: keyTexts.compare(key, keyTexts.get(key)?.md5 ?? '', true) }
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
