/**
 * The bodies of services in the forms of all fronts, encoded once per change.
 *
 * All callers share the cache and its limit. Each read asks the operations of its caller for the
 * revision, so a caller gets only what it may read.
 *
 * A body that one slice cannot encode is a promise. It has all changes up to its revision, and may
 * have later ones.
 *
 * @module
 */

import { awaited, stepwise, type Clock, type Steps } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { Instances, ServiceKey, ServiceSnapshot } from '../../operations/index.ts'
import { GZIP_NOW_MAX_BYTES, gzipLater, gzipNow } from './gzip.ts'
import type { InstanceFilter } from './instance-filter.ts'
import { LongText } from './long-text.ts'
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
  encode(snapshot: ServiceSnapshot): Steps<Body>
}

interface Cached {
  readonly revision: number
  readonly body: Encoded
}

/** A body that is being encoded. */
interface Making {
  readonly revision: number
  readonly body: Promise<Encoded>
  /** Reads after a further change share the next encoding. */
  next?: Promise<Encoded>
}

export class ServiceBodies {
  readonly #cache = new LRUCache<string, Cached>({
    maxSize: CACHE_MAX_BYTES,
    // Clients choose the keys, and a filter may be as long as a URL. A body also exists compressed.
    sizeCalculation: ({ body }, id) => ENTRY_BYTES + 2 * (id.length + body.json.length),
  })
  readonly #making = new Map<string, Making>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns the current state of a service in the form of the native API. */
  get(
    instances: Instances,
    key: ServiceKey,
    filter: InstanceFilter,
  ): ServiceBody | Promise<ServiceBody> {
    const encode: Form<ServiceBody>['encode'] = (snapshot) => encodeService(snapshot, filter)
    return this.inForm(instances, key, { id: filter.key, encode })
  }

  /** Returns the current state of a service, from the cache if it has not changed. */
  inForm<Body extends Encoded>(
    instances: Instances,
    key: ServiceKey,
    form: Form<Body>,
  ): Body | Promise<Body> {
    const revision = instances.revisionOf(key)
    const id = `${key.env} ${key.service} ${form.id}`
    const cached = this.#cache.get(id)
    if (cached && cached.revision === revision) return cached.body as Body
    const making = this.#making.get(id)
    if (making) {
      if (making.revision === revision) return making.body as Promise<Body>
      making.next ??= making.body.then(() => this.inForm(instances, key, form))
      return making.next as Promise<Body>
    }
    const snapshot = instances.snapshot(key)
    const steps = form.encode(snapshot)
    // Revision 0 does not identify a state.
    return snapshot.revision > 0
      ? this.#make(id, snapshot.revision, steps)
      : stepwise(this.#clock, steps)
  }

  /** Returns an answer that consists of bodies which the caller has just read. `id` identifies them. */
  joined(id: string, join: () => Buffer): Encoded | Promise<Encoded> {
    // No name of an env starts with a space.
    const known = this.#cache.get(` ${id}`) ?? this.#making.get(` ${id}`)
    return known?.body ?? this.#make(` ${id}`, 0, encoded(join()))
  }

  #make<Body extends Encoded>(
    id: string,
    revision: number,
    steps: Steps<Body>,
  ): Body | Promise<Body> {
    const keep = (body: Body): Body => {
      this.#cache.set(id, { revision, body })
      return body
    }
    const made = stepwise(this.#clock, steps)
    if (!(made instanceof Promise)) return keep(made)
    const body = made.then(keep).finally(() => this.#making.delete(id))
    this.#making.set(id, { revision, body })
    return body
  }
}

/** Compresses a long body in advance, on another thread. */
export function* encoded(json: Buffer): Steps<Encoded> {
  let gzipped = json.length > GZIP_NOW_MAX_BYTES ? yield* awaited(gzipLater(json)) : undefined
  return { json, gzipped: () => (gzipped ??= gzipNow(json)) }
}

function* encodeService(snapshot: ServiceSnapshot, filter: InstanceFilter): Steps<ServiceBody> {
  const { env, service, known, revision, token } = snapshot
  const [near, far] = [new LongText(), new LongText()]
  for (const shown of snapshot.instances) {
    const list = shown.zone === filter.near ? near : far
    if (filter.fits(shown)) list.addItem(JSON.stringify(presentInstance(shown)))
    yield 1
  }
  if (far.hasItems) near.addItem(far)
  const fields = { service, env, revision, token, protected: presentProtection(snapshot.protected) }
  const head = JSON.stringify(fields).slice(1, -1)
  const before = `{${head},"instances":[`
  const body = yield* encoded(new LongText().add(before).add(near).add(']}').bytes())
  return { ...body, known, revision, token, head, instancesAt: Buffer.byteLength(before) }
}

/** Whether two bodies contain the same instances, regardless of their revisions. */
export function sameInstances(left: ServiceBody, right: ServiceBody): boolean {
  return left.json.subarray(left.instancesAt).equals(right.json.subarray(right.instancesAt))
}
