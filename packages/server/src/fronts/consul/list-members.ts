/**
 * The instances that have rows in a list, each with the record that its rows were made from. Records
 * are immutable, so the rows can be made again when they must be removed.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import type { ShownInstance } from '../../operations/index.ts'

export type LiveRecord = ShownInstance['record']

export interface Change {
  readonly instance: ShownInstance
  /** Its record when its service was read. Undefined if the list must no longer show it. */
  readonly record: LiveRecord | undefined
}

export interface Sources {
  /** Undefined for a service that the list does not show. */
  revisionOf(service: string): number | undefined
  read(service: string): Iterable<ShownInstance>
  /** A quick test. If it fails, the instance has no row in the list. */
  mayFit(instance: ShownInstance, record: LiveRecord): boolean
}

export interface Search {
  readonly services: Iterable<string>
  readonly sources: Sources
  /** The revision after which changes count. */
  readonly since: number
  /** Called now and then with the number of changes so far. May throw, or delay the search. */
  readonly admit: (count: number) => Promise<void> | undefined
}

type Members = Map<ShownInstance, LiveRecord | undefined>

/** Measured. */
const SERVICE_BYTES = 250
const MEMBER_BYTES = 50

export class ListMembers {
  readonly #byService = new Map<string, Members>()
  #count = 0

  get count(): number {
    return this.#count
  }

  get bytes(): number {
    return SERVICE_BYTES * this.#byService.size + MEMBER_BYTES * this.#count
  }

  get services(): Iterable<string> {
    return this.#byService.keys()
  }

  recordOf(instance: ShownInstance): LiveRecord | undefined {
    return this.#byService.get(instance.service.name)?.get(instance)
  }

  has(instance: ShownInstance): boolean {
    return this.#byService.get(instance.service.name)?.has(instance) === true
  }

  /** A member without rows has no record. */
  set(instance: ShownInstance, record: LiveRecord | undefined): void {
    const { name } = instance.service
    const members: Members = this.#byService.get(name) ?? new Map()
    if (!members.has(instance)) this.#count += 1
    this.#byService.set(name, members.set(instance, record))
  }

  delete(instance: ShownInstance): void {
    const { name } = instance.service
    const members = this.#byService.get(name)
    if (members?.delete(instance) === true) this.#count -= 1
    if (members?.size === 0) this.#byService.delete(name)
  }

  *changesIn({ services, sources, since, admit }: Search): Steps<Change[]> {
    const changes: Change[] = []
    for (const service of services) {
      yield admit(changes.length) ?? 1
      const revision = sources.revisionOf(service)
      const members = this.#byService.get(service)
      // A service that was dropped and created again may have no revision yet.
      if (revision === undefined || revision === 0 ? !members : revision <= since) continue
      // Each service is read at one moment, so a list never lacks both an instance and its successor.
      const instances = revision === undefined ? [] : [...sources.read(service)]
      const records = instances.map(({ record }) => record)
      let stayed = 0
      for (let at = 0; at < instances.length; at += 1) {
        const instance = instances[at] as ShownInstance
        const isMember = members?.has(instance) === true
        stayed += Number(isMember)
        if (instance.revision > since) {
          const record = records[at] as LiveRecord
          if (isMember || sources.mayFit(instance, record)) changes.push({ instance, record })
        }
        if (at % 64 === 63) yield admit(changes.length) ?? 64
      }
      yield instances.length % 64
      if (members && stayed < members.size) yield* addGone(changes, members.keys(), instances)
    }
    return changes
  }
}

function* addGone(
  changes: Change[],
  members: Iterable<ShownInstance>,
  instances: readonly ShownInstance[],
): Steps {
  const present = new Set<ShownInstance>()
  for (const instance of instances) {
    present.add(instance)
    yield 1
  }
  for (const instance of members) {
    if (!present.has(instance)) changes.push({ instance, record: undefined })
    yield 1
  }
}
