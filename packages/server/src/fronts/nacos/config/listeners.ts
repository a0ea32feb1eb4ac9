/**
 * The configurations to which one connection listens.
 *
 * @module
 */

import { ConnectionWatchers, type Waiters } from '../../../http/waiters.ts'
import { namedLookUps } from '../consumers.ts'
import type { Connection, GrpcRequest } from '../grpc/calls.ts'
import { configNameIn, type ConfigName } from './configs.ts'
import { checkListeners, isStale, type Copy } from './copies.ts'
import { noticeOf, subjectOf, type Notices } from './notices.ts'

interface Listener {
  /** The copy that the client has last reported or been sent. */
  copy: Pick<Copy, 'key' | 'state'>
  /** Cancels the second comparison of an undecided copy. */
  cancelRecheck: (() => void) | undefined
  readonly leave: () => void
  readonly use: Disposable
}

export class Listeners {
  readonly #watchers: ConnectionWatchers
  readonly #bySubject = new Map<string, Listener>()

  constructor(waiters: Waiters, connection: Connection) {
    this.#watchers = new ConnectionWatchers(waiters, 'keys', connection)
  }

  /**
   * Adds either all listeners or none. A listener may exist already, since clients repeat their
   * listeners. Throws `limit_exceeded` or `too_many_watchers`.
   */
  add(request: GrpcRequest, copies: readonly Copy[], notices: Notices): void {
    const { operations, headers, connection } = request
    const added = new Map<string, Copy>()
    for (const copy of copies) {
      const subject = subjectOf(copy.name)
      const known = this.#bySubject.get(subject)
      if (known) setCopy(known, copy, request)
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
      const isCurrent = (): boolean => listener.copy.state() === 'current'
      const use = lookUps.watch({ keys: [copy.key], isCurrent, isStream: true })
      const leave = notices.add(connection, copy)
      const listener: Listener = { copy, cancelRecheck: undefined, leave, use }
      setCopy(listener, copy, request)
      this.#bySubject.set(subject, listener)
    }
  }

  /**
   * Records that the client is being sent the current content. Not every client reports its new MD5
   * soon afterwards.
   */
  noteSent(request: GrpcRequest): void {
    const name = configNameIn(request.body)
    const listener = this.#bySubject.get(subjectOf(name))
    if (!listener) return
    const { key } = listener.copy
    const { keyTexts } = request.operations.catalog
    const md5 = keyTexts.get(key)?.md5 ?? ''
    setCopy(listener, { name, key, md5, state: keyTexts.compare(key, md5, true) }, request)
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
      listener?.cancelRecheck?.()
      listener?.leave()
      listener?.use[Symbol.dispose]()
    }
    this.#watchers.shrinkTo(this.#bySubject.size)
  }
}

/**
 * Records the copy that a client holds. A client repeats its MD5 only every few minutes, so the node
 * compares an undecided copy again as soon as its view is confirmed, and sends a notice if it is stale.
 */
function setCopy(listener: Listener, copy: Copy, { operations, connection }: GrpcRequest): void {
  listener.cancelRecheck?.()
  listener.cancelRecheck = undefined
  listener.copy = copy
  if (copy.state() !== 'undecided') return
  const { keyTexts } = operations.catalog
  const { name, key, md5 } = copy
  listener.cancelRecheck = keyTexts.onConfirmed(() => {
    listener.copy = { key, state: keyTexts.compare(key, md5, true) }
    if (isStale(listener.copy)) connection.push(subjectOf(name), noticeOf(name))
  })
}
