/**
 * Keys, revisions and events like in etcd, in memory, as far as the engine uses them.
 *
 * @module
 */

import {
  EVENT,
  RESULT,
  TARGET,
  type CompareRequest,
  type EtcdKeyValue,
  type Int64,
  type KeySpan,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../../engines/etcd/client/messages.ts'

export interface ScriptedEvent {
  readonly type: number
  readonly kv: EtcdKeyValue
}

const SIGNS = { [RESULT.equal]: 0, [RESULT.greater]: 1, [RESULT.less]: -1 } as const

export class ScriptedContent {
  /** The term of the leader. An election increases it. */
  term = 2
  readonly events: ScriptedEvent[] = []
  readonly #entries = new Map<string, EtcdKeyValue>()
  readonly #listeners = new Set<() => void>()
  #revision = 1

  get header(): object {
    return { revision: this.#revision, raft_term: this.term }
  }

  range(request: RangeRequest): object {
    const found = this.#below(request)
    const kvs = found.slice(0, Number(request.limit) || found.length)
    const isCount = request.count_only === true
    const more = kvs.length < found.length
    return { header: this.header, kvs: isCount ? [] : kvs, count: found.length, more }
  }

  txn(request: TxnRequest): object {
    const before = this.events.length
    const answer = this.#do(request)
    if (this.events.length > before) {
      this.#revision += 1
      for (const listener of this.#listeners) listener()
    }
    return { header: this.header, ...answer }
  }

  /** Calls `listener` after each change. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #do({ compare, success, failure = [] }: TxnRequest): object {
    const succeeded = compare.every((one) => this.#holds(one))
    const responses = (succeeded ? success : failure).map((operation) => this.#answer(operation))
    return { succeeded, responses }
  }

  #answer(operation: RequestOp): object {
    if ('request_range' in operation) return { response_range: this.range(operation.request_range) }
    if ('request_txn' in operation) return { response_txn: this.#do(operation.request_txn) }
    if ('request_put' in operation) {
      this.#put(operation.request_put)
      return { response_put: {} }
    }
    const gone = this.#below(operation.request_delete_range)
    for (const { key } of gone) {
      this.#entries.delete(key.toString('latin1'))
      const kv = { ...ABSENT, key, mod_revision: this.#next }
      this.events.push({ type: EVENT.delete, kv })
    }
    return { response_delete_range: { deleted: gone.length } }
  }

  #put({ key, value, lease = '0' }: Extract<RequestOp, { request_put: object }>['request_put']) {
    const name = key.toString('latin1')
    const create_revision = this.#entries.get(name)?.create_revision ?? this.#next
    const held = { key, value: Buffer.from(value), lease: String(lease) }
    const kv = { ...held, create_revision, mod_revision: this.#next }
    this.#entries.set(name, kv)
    this.events.push({ type: EVENT.put, kv })
  }

  #holds(compare: CompareRequest): boolean {
    const found = this.#below(compare)
    const isOne = !compare.range_end?.length
    return (found.length === 0 && isOne ? [ABSENT] : found).every((stored) => {
      if (compare.target === TARGET.value && 'value' in compare)
        return stored.value.equals(compare.value)
      return Math.sign(differenceOf(compare, stored)) === SIGNS[compare.result]
    })
  }

  #below(span: KeySpan): readonly EtcdKeyValue[] {
    if (!span.range_end?.length)
      return [this.#entries.get(span.key.toString('latin1')) ?? []].flat()
    return [...this.#entries.values()]
      .filter(({ key }) => isIn(span, key))
      .toSorted((left, right) => Buffer.compare(left.key, right.key))
  }

  /** The revision of the current transaction. */
  get #next(): string {
    return String(this.#revision + 1)
  }
}

/** Whether a key lies in a span. A span without an end has only one key. */
export function isIn({ key: first, range_end: end }: KeySpan, key: Buffer): boolean {
  if (!end?.length) return key.equals(first)
  return Buffer.compare(key, first) >= 0 && Buffer.compare(key, end) < 0
}

/** Numbers of the engine arrive as text. */
export function numberOf(value: Int64): number {
  return Number(value)
}

const ABSENT: EtcdKeyValue = {
  key: Buffer.alloc(0),
  value: Buffer.alloc(0),
  create_revision: '0',
  mod_revision: '0',
  lease: '0',
}

function differenceOf(compare: CompareRequest, stored: EtcdKeyValue): number {
  if (compare.target === TARGET.create && 'create_revision' in compare) {
    return numberOf(stored.create_revision) - numberOf(compare.create_revision)
  }
  if (compare.target === TARGET.mod && 'mod_revision' in compare)
    return numberOf(stored.mod_revision) - numberOf(compare.mod_revision)
  const isOfLease = compare.target === TARGET.lease && 'lease' in compare
  return isOfLease ? numberOf(stored.lease) - numberOf(compare.lease) : Number.NaN
}
