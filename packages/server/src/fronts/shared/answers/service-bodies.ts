/**
 * Caches the response bodies of services in the formats of all fronts. All callers share the
 * bodies. Each read gets the revision through its caller's operations, which check rights, so a
 * caller receives only what it may read.
 *
 * @module
 */

import { HEADERS } from '@rollcall/protocol'
import type { Later, Steps } from '@rollcall/runtime'
import type { PlainAnswer } from '../../../http/frequent-calls.ts'
import type {
  Instances,
  ServiceKey,
  ServiceSnapshot,
  SiteScope,
} from '../../../operations/index.ts'
import type { AnswerCache } from './answer-cache.ts'
import { varyWith } from './gzip.ts'
import type { InstanceFilter } from '../requests/instance-filter.ts'
import { JSON_TYPE } from '../json-type.ts'
import { LongText } from './long-text.ts'
import { piecesOf } from './pieces.ts'
import { presentInstance, presentProtection } from './present-instance.ts'
import { SharedBody, type Slot } from './shared-body.ts'

/** A body that is also needed as one buffer. */
export class BufferedBody extends SharedBody {
  readonly json: Buffer

  constructor(slot: Slot, headers: PlainAnswer['headers'], json: Buffer) {
    super(slot, { status: 200, headers }, piecesOf(json))
    this.json = json
    for (const piece of this.pieces) piece.plain()
  }
}

/** A service at one revision, in the form of the native API. */
export interface ServiceBody extends BufferedBody {
  readonly known: boolean
  readonly revision: number
  readonly token: string
  /** JSON of the fields before the instances: from `"service"` to `"sites"`. */
  readonly head: string
  /** The offset of the instances in `json`. Revision and token precede them and change more often. */
  readonly instancesAt: number
}

/** Describes how another protocol encodes a service. */
export interface Form<Body extends BufferedBody> {
  /**
   * Part of the cache key. It starts with the name of the front, and contains everything that the
   * body depends on except the snapshot.
   */
  readonly id: string
  readonly scope?: SiteScope
  encode(snapshot: ServiceSnapshot, slot: Slot): Steps<Body>
}

export class ServiceBodies {
  readonly #answers: AnswerCache

  constructor(answers: AnswerCache) {
    this.#answers = answers
  }

  /** Returns the current state of a service in the form of the native API. */
  get(instances: Instances, key: ServiceKey, filter: InstanceFilter): Later<ServiceBody> {
    return this.inForm(instances, key, {
      id: `native ${filter.key}`,
      encode: (snapshot, slot) => encodeService(snapshot, filter, slot),
    })
  }

  /**
   * Returns the current state of a service in the given form. If the result is a promise, the body
   * may include changes that are newer than its revision.
   */
  inForm<Body extends BufferedBody>(
    instances: Instances,
    key: ServiceKey,
    form: Form<Body>,
  ): Later<Body> {
    return this.#answers.get<Body>({
      id: `service ${key.env} ${key.service} ${form.id}`,
      // Revision 0 does not identify a state.
      version: () => instances.revisionOf(key) || undefined,
      make: (slot) => form.encode(instances.snapshot(key, form.scope), slot),
    })
  }
}

/**
 * Returns the headers that carry a service's token. The ETag is weak, since the token is the same
 * for every encoding.
 */
export function tokenHeaders(token: string): PlainAnswer['headers'] {
  return { etag: `W/"${token}"`, [HEADERS.token]: token }
}

function* encodeService(
  snapshot: ServiceSnapshot,
  filter: InstanceFilter,
  slot: Slot,
): Steps<ServiceBody> {
  const { env, service, known, revision, token, sites } = snapshot
  const near = new LongText()
  const far = new LongText()
  for (const shown of snapshot.instances) {
    const list = shown.zone === filter.near ? near : far
    if (filter.fits(shown)) list.addItem(JSON.stringify(presentInstance(shown)))
    yield 1
  }
  if (far.hasItems) near.addItem(far)
  const fields = {
    service,
    env,
    revision,
    token,
    protected: presentProtection(snapshot.protected),
    sites,
  }
  const head = JSON.stringify(fields).slice(1, -1)
  const before = `{${head},"instances":[`
  const headers = {
    'content-type': JSON_TYPE,
    ...tokenHeaders(token),
    vary: varyWith(HEADERS.zone),
  }
  const body = new BufferedBody(
    slot,
    headers,
    new LongText().add(before).add(near).add(']}').bytes(),
  )
  const instancesAt = Buffer.byteLength(before)
  return Object.assign(body, { known, revision, token, head, instancesAt })
}

/** Whether two bodies contain the same instances, regardless of their revisions. */
export function sameInstances(left: ServiceBody, right: ServiceBody): boolean {
  return left.json.subarray(left.instancesAt).equals(right.json.subarray(right.instancesAt))
}
