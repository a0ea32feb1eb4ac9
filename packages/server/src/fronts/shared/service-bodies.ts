/**
 * The bodies of services, encoded once per change and shared by all readers.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'
import type { Instances, ServiceKey } from '../../operations/index.ts'
import { cacheWeight } from './cache-weight.ts'
import { gzipNow } from './gzip.ts'
import type { InstanceFilter } from './instance-filter.ts'
import { presentInstance, presentProtection } from './present-instance.ts'

const CACHE_MAX_BYTES = 64 * 1_024 * 1_024

/** A service at one revision. */
export interface ServiceBody {
  readonly known: boolean
  readonly revision: number
  readonly token: string
  /** JSON of the fields before the instances: from `"service"` to `"protected"`. */
  readonly head: string
  /** The complete JSON. */
  readonly json: Buffer
  /** The offset of the instances in `json`. Revision and token precede them and change more often. */
  readonly instancesAt: number
  /** Returns the compressed JSON, created on first use; undefined for a small body. */
  gzipped(): Buffer | undefined
}

export class ServiceBodies {
  readonly #plane: Instances
  readonly #cache = new LRUCache<string, ServiceBody>({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ json }, key) => cacheWeight(key, json.length),
  })

  constructor(plane: Instances) {
    this.#plane = plane
  }

  /** Returns the current state of the service, from the cache if it has not changed. */
  get(key: ServiceKey, filter: InstanceFilter): ServiceBody {
    const text = `${key.env} ${key.service} ${filter.key}`
    const cached = this.#cache.get(text)
    // Revision 0 does not identify a state.
    if (cached && cached.revision > 0 && cached.revision === this.#plane.revisionOf(key)) {
      return cached
    }
    const snapshot = this.#plane.snapshot(key)
    const { env, service, known, revision, token } = snapshot
    const [near, far]: [string[], string[]] = [[], []]
    for (const shown of snapshot.instances) {
      const list = shown.zone === filter.near ? near : far
      if (filter.fits(shown)) list.push(JSON.stringify(presentInstance(shown)))
    }
    const fields = {
      service,
      env,
      revision,
      token,
      protected: presentProtection(snapshot.protected),
    }
    const head = JSON.stringify(fields).slice(1, -1)
    const body = encode({ known, revision, token, head, instances: near.concat(far) })
    if (known) this.#cache.set(text, body)
    return body
  }
}

interface Parts extends Pick<ServiceBody, 'known' | 'revision' | 'token' | 'head'> {
  readonly instances: readonly string[]
}

function encode({ known, revision, token, head, instances }: Parts): ServiceBody {
  const before = `{${head},"instances":[`
  const json = Buffer.from(`${before}${instances.join(',')}]}`)
  let gzipped: Buffer | undefined
  let isGzipped = false
  return {
    known,
    revision,
    token,
    head,
    json,
    instancesAt: Buffer.byteLength(before),
    gzipped: () => {
      if (!isGzipped) gzipped = gzipNow(json)
      isGzipped = true
      return gzipped
    },
  }
}

/** Whether two bodies contain the same instances, regardless of their revisions. */
export function sameInstances(left: ServiceBody, right: ServiceBody): boolean {
  return left.json.subarray(left.instancesAt).equals(right.json.subarray(right.instancesAt))
}
