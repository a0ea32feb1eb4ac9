/**
 * Seeded sequences of calls of Eureka's protocol. They avoid the documented differences, which
 * `comparison.test.ts` checks one by one.
 *
 * @module
 */

import { sample, seededRandom, type Random } from '@rollcall/runtime'

export interface Call {
  /** The method, and the path below `/eureka/`. */
  readonly line: string
  readonly body?: string
}

type Fields = Readonly<Record<string, unknown>>

/** What the calls so far have made of an instance. */
interface Known {
  status: string
  dirty: number
  isOverridden: boolean
  /** The keys of metadata that an operator has set since the last registration. */
  readonly editedKeys: Set<string>
}

const APPS = ['orders', 'Order_Service', 'pay-in.v2', 'größe']
const TEXTS = ['x', '', 'a b', '<a href="b">&amp;\'</a>', '订单 😀', 'line\nline', '1.10']
const KEYS = ['management.port', 'zone', 'a_b', 'Up-Down', 'größe', 'a$b', 'a/b c']
const OWN = 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo'

export function registration(app: string, id: string, more: Fields = {}): Call {
  const instance = {
    instanceId: id,
    hostName: 'h1',
    app,
    ipAddr: '10.0.0.1',
    status: 'UP',
    dataCenterInfo: { '@class': OWN, name: 'MyOwn' },
    leaseInfo: { renewalIntervalInSecs: 30, durationInSecs: 900 },
    metadata: { a: 'b' },
    lastDirtyTimestamp: 1_000,
    ...more,
  }
  return { line: `POST apps/${encodeURIComponent(app)}`, body: JSON.stringify({ instance }) }
}

export function* callsOf(seed: number, count: number): Iterable<Call> {
  const sequence = new Sequence(seededRandom(seed))
  for (let made = 0; made < count; made += 1) {
    const call = sequence.next()
    yield call
    // A removal has the state of the last read, and is omitted if no read has seen the instance.
    if (!call.line.startsWith('GET ')) yield { line: 'GET apps/delta' }
  }
}

class Sequence {
  readonly #random: Random
  readonly #known = new Map<string, Known>()
  #releases = 0

  constructor(random: Random) {
    this.#random = random
  }

  next(): Call {
    const app = this.#pick(APPS)
    // The original keeps overrides by id alone, so each application has its own ids.
    const id = `h${this.#pick([1, 2, 3])}:${app}:8080`
    const name = encodeURIComponent(this.#pick([app, app.toUpperCase()]))
    const path = `apps/${name}/${encodeURIComponent(id)}`
    const vip = encodeURIComponent(this.#pick([app, 'shared', 'none']))
    const reads = [
      'apps',
      'apps/',
      'apps/delta',
      `apps/${name}`,
      path,
      `vips/${vip}`,
      `svips/${vip}`,
    ]
    const read = (): Call => ({
      line: `GET ${this.#pick([...reads, `instances/${encodeURIComponent(id)}`])}`,
    })
    const register = (): Call => this.#register(app, id)
    return this.#pick<() => Call>([
      ...Array.from({ length: 5 }, () => read),
      ...Array.from({ length: 3 }, () => register),
      () => ({
        line: `PUT ${path}?status=UP&lastDirtyTimestamp=${this.#pick([1, 2, 3, 4]) * 1_000}`,
      }),
      () => this.#edit(path, this.#known.get(id)),
      () => this.#override(path, this.#known.get(id)),
      () => {
        this.#known.delete(id)
        return { line: `DELETE ${path}` }
      },
      () => this.#invalid(app, id),
    ])()
  }

  #edit(path: string, known: Known | undefined): Call {
    const [key, value] = [this.#pick(KEYS), this.#pick(TEXTS)]
    known?.editedKeys.add(key)
    return { line: `PUT ${path}/metadata?${encodeURIComponent(key)}=${encodeURIComponent(value)}` }
  }

  /** Both servers replace an operator's value if the client registers a new value for its key. */
  #newValuesFor(known: Known | undefined): Fields {
    const keys = [...(known?.editedKeys ?? [])]
    this.#releases += 1
    const pairs = keys.map((key) => [key, `release ${this.#releases}`] as const)
    return keys.length > 0 ? { metadata: Object.fromEntries(pairs) } : {}
  }

  #override(path: string, known: Known | undefined): Call {
    if (known && known.status !== 'UP') return { line: `PUT ${path}` }
    const isEnd = known?.isOverridden ?? this.#random() < 0.5
    if (known) known.isOverridden = !isEnd
    return {
      line: isEnd ? `DELETE ${path}/status?value=UP` : `PUT ${path}/status?value=OUT_OF_SERVICE`,
    }
  }

  #register(app: string, id: string): Call {
    const known = this.#known.get(id)
    const isOverridden = known?.isOverridden ?? false
    const status = isOverridden
      ? 'UP'
      : this.#pick(['UP', 'UP', 'UP', 'DOWN', 'STARTING', 'UNKNOWN'])
    const dirty = this.#pick([1, 2, 3]) * 1_000
    if (dirty >= (known?.dirty ?? 0)) {
      this.#known.set(id, { status, dirty, isOverridden, editedKeys: new Set() })
    }
    const port = () => ({
      $: this.#pick([0, 80, '8080', 99_999]),
      '@enabled': this.#pick(['true', 'false', true]),
    })
    const optional = Object.entries({
      sid: this.#pick(['na', 's1']),
      port: port(),
      securePort: port(),
      countryId: this.#pick([1, 49]),
      appGroupName: this.#pick(['shop', null]),
      asgName: 'group',
      homePageUrl: this.#pick(TEXTS),
      statusPageUrl: 'http://h1:8080/info?a=1&b=2',
      healthCheckUrl: 'http://h1:8080/health',
      secureHealthCheckUrl: this.#pick(['https://h1/health', null]),
      vipAddress: this.#pick([app, app, `${app},shared`]),
      secureVipAddress: this.#pick([app, 'shared']),
      isCoordinatingDiscoveryServer: this.#pick([false, 'false']),
      overriddenstatus: 'UNKNOWN',
      leaseInfo: this.#pick([
        { durationInSecs: 600 },
        { renewalIntervalInSecs: 5, durationInSecs: 700 },
      ]),
      metadata: Object.fromEntries(
        sample(KEYS, this.#pick([0, 1, 3]), this.#random).map((key) => [key, this.#pick(TEXTS)]),
      ),
      dataCenterInfo: { '@class': OWN, name: this.#pick(['MyOwn', 'Netflix']) },
      unknownField: 'dropped',
    })
    return registration(app, id, {
      ...Object.fromEntries(optional.filter(() => this.#random() < 0.7)),
      ...this.#newValuesFor(known),
      status,
      lastDirtyTimestamp: this.#pick([dirty, String(dirty)]),
    })
  }

  #invalid(app: string, id: string): Call {
    const fault = this.#pick<Fields>([
      { hostName: '' },
      { ipAddr: '' },
      { dataCenterInfo: null },
      { app: 'OTHER' },
    ])
    return registration(app, id, fault)
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T
  }
}
