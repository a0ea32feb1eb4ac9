/**
 * Builds the rows of `/v1/catalog/services`, which has one row for all instances of a service.
 * Clients take a new index of this list as the sign that some registration has changed. The module
 * does no I/O.
 *
 * @module
 */

import type { InstanceRows, ListRow } from './instance-rows.ts'

interface Summary {
  readonly name: string
  /** The number of instances with each tag. */
  readonly tags: Map<string, number>
  count: number
  /** The sum of the instances' fingerprints. */
  sum: number
}

export class Summaries {
  readonly #byService = new Map<string, Summary>()
  /** The earlier rows of the services that have changed. */
  readonly #before = new Map<string, ListRow[]>()

  /** Adds (1) or subtracts (-1) an instance. `service` is the stored name. */
  count(service: string, { entry, fingerprint }: InstanceRows, by: number): void {
    const known = this.#byService.get(service)
    if (!this.#before.has(service)) this.#before.set(service, rowsOf(known))
    const summary: Summary = known ?? {
      name: entry.Service.Service,
      tags: new Map(),
      count: 0,
      sum: 0,
    }
    summary.count += by
    summary.sum += by * fingerprint
    for (const tag of entry.Service.Tags) {
      const count = (summary.tags.get(tag) ?? 0) + by
      if (count > 0) summary.tags.set(tag, count)
      else summary.tags.delete(tag)
    }
    if (summary.count > 0) this.#byService.set(service, summary)
    else this.#byService.delete(service)
  }

  /** Returns the earlier and the current rows of each service that has changed since the last call. */
  *takeChanges(): Iterable<readonly [ListRow[], ListRow[]]> {
    for (const [service, before] of this.#before) {
      yield [before, rowsOf(this.#byService.get(service))]
    }
    this.#before.clear()
  }
}

function rowsOf(summary: Summary | undefined): ListRow[] {
  if (!summary) return []
  const { name, tags, sum } = summary
  const json = `${JSON.stringify(name)}:${JSON.stringify([...tags.keys()].sort())}`
  return [{ key: name, json, unsent: String(sum) }]
}
