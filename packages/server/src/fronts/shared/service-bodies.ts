/**
 * The bodies of services in the forms of all fronts, encoded once per change.
 *
 * All callers share the cache and its limit. Each read asks the operations of its caller for the
 * revision, so a caller gets only what it may read.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'
import type { Instances, ServiceKey, ServiceSnapshot } from '../../operations/index.ts'
import { gzipNow } from './gzip.ts'
import type { InstanceFilter } from './instance-filter.ts'
import { presentInstance, presentProtection } from './present-instance.ts'

const CACHE_MAX_BYTES = 64 * 1_024 * 1_024
/** Overhead of an entry, measured with answers of a few bytes. */
const ENTRY_BYTES = 1_024

/** JSON that many clients receive. */
export interface Encoded {
  readonly json: Buffer
  /** Returns the compressed JSON, created on first use; undefined for a small body. */
  gzipped(): Buffer | undefined
}

/** A service at one revision, in the form of the native API. */
export interface ServiceBody extends Encoded {
  readonly known: boolean
  readonly revision: number
  readonly token: string
  /** JSON of the fields before the instances: from `"service"` to `"protected"`. */
  readonly head: string
  /** The offset of the instances in `json`. Revision and token precede them and change more often. */
  readonly instancesAt: number
}

/** The form of a service in another protocol. */
export interface Form<Body extends Encoded> {
  /** Starts with the name of the front, and contains all that the body depends on except the snapshot. */
  readonly id: string
  encode(snapshot: ServiceSnapshot): Body
}

interface Cached {
  readonly revision: number
  readonly body: Encoded
}

export class ServiceBodies {
  readonly #cache = new LRUCache<string, Cached>({
    maxSize: CACHE_MAX_BYTES,
    // Clients choose the keys, and a filter may be as long as a URL. A body also exists compressed.
    sizeCalculation: ({ body }, id) => ENTRY_BYTES + 2 * (id.length + body.json.length),
  })

  /** Returns the current state of a service in the form of the native API. */
  get(instances: Instances, key: ServiceKey, filter: InstanceFilter): ServiceBody {
    const encode = (snapshot: ServiceSnapshot): ServiceBody => encodeService(snapshot, filter)
    return this.inForm(instances, key, { id: filter.key, encode })
  }

  /** Returns the current state of a service, from the cache if it has not changed. */
  inForm<Body extends Encoded>(instances: Instances, key: ServiceKey, form: Form<Body>): Body {
    const revision = instances.revisionOf(key)
    const id = `${key.env} ${key.service} ${form.id}`
    const cached = this.#cache.get(id)
    if (cached && cached.revision === revision) return cached.body as Body
    const snapshot = instances.snapshot(key)
    const body = form.encode(snapshot)
    // Revision 0 does not identify a state.
    if (snapshot.revision > 0) this.#cache.set(id, { revision: snapshot.revision, body })
    return body
  }

  /** Returns an answer that consists of bodies which the caller has just read. `id` identifies them. */
  joined(id: string, join: () => string): Encoded {
    // No name of an env starts with a space.
    const cached = this.#cache.get(` ${id}`)
    if (cached) return cached.body
    const body = encoded(join())
    this.#cache.set(` ${id}`, { revision: 0, body })
    return body
  }
}

export function encoded(text: string): Encoded {
  const json = Buffer.from(text)
  let gzipped: Buffer | undefined
  return { json, gzipped: () => (gzipped ??= gzipNow(json)) }
}

function encodeService(snapshot: ServiceSnapshot, filter: InstanceFilter): ServiceBody {
  const { env, service, known, revision, token } = snapshot
  const [near, far]: [string[], string[]] = [[], []]
  for (const shown of snapshot.instances) {
    const list = shown.zone === filter.near ? near : far
    if (filter.fits(shown)) list.push(JSON.stringify(presentInstance(shown)))
  }
  const fields = { service, env, revision, token, protected: presentProtection(snapshot.protected) }
  const head = JSON.stringify(fields).slice(1, -1)
  const before = `{${head},"instances":[`
  const body = encoded(`${before}${near.concat(far).join(',')}]}`)
  return { ...body, known, revision, token, head, instancesAt: Buffer.byteLength(before) }
}

/** Whether two bodies contain the same instances, regardless of their revisions. */
export function sameInstances(left: ServiceBody, right: ServiceBody): boolean {
  return left.json.subarray(left.instancesAt).equals(right.json.subarray(right.instancesAt))
}
