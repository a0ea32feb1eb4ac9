/**
 * Idempotent requests. The record of a request (its receipt) is written in the same commit as the
 * request's changes, so neither exists without the other. If the answer can be predicted, the
 * receipt is complete at once. Otherwise a later commit adds the answer, without delaying the
 * response. Until then, retries are answered from memory.
 *
 * Receipts are stored under this node's id, and no other node writes there. If a write changes
 * nothing when its compares fail, a single commit both checks for the receipt and performs the
 * write. Other writes take two commits: the first looks up the receipt, and the second writes. A
 * compare would not work for those writes, because its failure could not be told apart from a
 * failure of the caller's condition, and a transaction writes in both branches. The lookup is
 * itself a commit, because a node's commits are ordered even if the response to an earlier commit
 * was lost.
 *
 * @module
 */

import { checkLimit, invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import type { WriteOutcome, CatalogCore } from '../catalog-core.ts'
import type { Commit, CommitResult, Compare, KeyValue, Operation } from '../engine.ts'
import { entryOf } from '../engine/commit-parts.ts'
import { KeptAnswers, type AnsweredRecord } from './kept-answers.ts'
import { requestKey } from '../key-schema.ts'
import { IDEMPOTENCY_LIMITS } from '../limits.ts'
import { checkText } from '../refusals.ts'
import { RequestLeases } from './request-leases.ts'

/** Makes a repeated write return the first answer, for ten minutes. */
export interface Idempotency {
  /** 1 to 64 characters. */
  readonly key: string
  /** A digest of the method, path and body, which is the same for identical requests. */
  readonly request: string
  /**
   * The principal that sent the request. Each principal has separate idempotency keys. Undefined on
   * a node without principals.
   */
  readonly principal?: string | undefined
}

export interface WriteOptions {
  readonly idempotency?: Idempotency | undefined
}

interface Record {
  readonly request: string
  /** Absent until the answer is stored. */
  readonly answer?: unknown
  /** Stored instead of `answer` if the answer was predicted. */
  readonly foreseen?: AnswerForecast | undefined
}

/** The parts of an answer that do not follow from the request and the revision of its commit. */
export interface AnswerForecast {
  /** For a put: the revision that created its key; 0 if this put creates it. */
  readonly createRevision?: number
}

export interface Forecast {
  readonly foreseen: AnswerForecast
  /**
   * A compare that succeeds if the forecast is right. If it fails, the write is retried without a
   * forecast.
   */
  readonly assumes?: Compare
}

/** `kept` resolves when the answer has been added to the receipt, or when adding it has failed. */
interface Answered<Answer> {
  readonly answer: Answer
  readonly kept?: Promise<void> | undefined
}

interface Running {
  readonly request: string
  readonly answer: Promise<WriteOutcome>
}

/**
 * Commits a write together with `receipt`, the put that records the request. `receipt` is empty if
 * the request has no idempotency key.
 */
export type Perform<Answer> = (receipt: readonly Operation[]) => Promise<Answer>

/**
 * Reconstructs the answer of a write that was committed at `revision`. It is used if the answer was
 * predicted, or if a crash prevented the answer from being stored. Without this function, a retry
 * rejects with `outcome_unknown` and the revision.
 */
export type Recover<Answer> = (revision: number, foreseen?: AnswerForecast) => Promise<Answer>

export interface AnswerOptions<Answer> {
  /** Converts the result to the answer, or throws. Results of added operations come last. */
  readonly toAnswer: (result: CommitResult) => Promise<Answer>
  readonly recover?: Recover<Answer>
  /**
   * Predicts the answer, which avoids the second commit that would store it. Requires `recover`.
   */
  readonly forecast?: Forecast | undefined
  /** Replaces `CatalogCore.commit`. */
  readonly send?: (commit: Commit) => Promise<CommitResult>
}

export class IdempotentWrites {
  readonly #core: CatalogCore
  readonly #leases: RequestLeases
  readonly #answers: KeptAnswers
  readonly #running = new Map<string, Running>()

  constructor(core: CatalogCore) {
    this.#core = core
    this.#leases = new RequestLeases(core.options)
    this.#answers = new KeptAnswers(core)
  }

  /**
   * Performs a write, or returns the answer of the first attempt. Only successful writes are
   * recorded: a rejected write changed nothing and is tried again.
   */
  async once<Answer extends WriteOutcome>(
    idempotency: Idempotency | undefined,
    perform: Perform<Answer>,
    recover?: Recover<Answer>,
  ): Promise<Answer> {
    if (!idempotency) return perform([])
    return this.#joined(idempotency, async () => {
      const get: Operation = { kind: 'get', key: this.#keyOf(idempotency) }
      const { results } = await this.#core.commit({ compares: [], then: [get] })
      const found = entryOf(results[0])
      if (found) return this.#repeated(idempotency, found, recover)
      return this.#withReceipt(idempotency, undefined, async (put) => {
        return this.#keep(put, idempotency, await perform([put]))
      })
    })
  }

  /** Like `once`, for a single commit that writes nothing if its compares fail. */
  async commitOnce<Answer extends WriteOutcome>(
    idempotency: Idempotency | undefined,
    commit: Commit,
    answering: AnswerOptions<Answer>,
  ): Promise<Answer> {
    const { toAnswer, recover, send = (whole: Commit) => this.#core.commit(whole) } = answering
    if (!idempotency) return toAnswer(await send(commit))
    const attempt = (forecast?: Forecast): Promise<Answered<Answer>> =>
      this.#withReceipt(idempotency, forecast?.foreseen, async (put) => {
        const result = await send(withReceipt(commit, put, forecast?.assumes))
        if (!result.succeeded) {
          const found = entryOf(result.results.at(-1))
          if (found) return this.#repeated(idempotency, found, recover)
          if (forecast?.assumes) return attempt()
        } else if (forecast && recover) {
          return { answer: await recover(result.revision, forecast.foreseen) }
        }
        return this.#keep(put, idempotency, await toAnswer(result))
      })
    return this.#joined(idempotency, () => attempt(answering.forecast))
  }

  /** Resolves when no answer is being stored. */
  settled(): Promise<void> {
    return this.#answers.settled()
  }

  /** Joins the same request if it is still running, or if its answer is still being stored. */
  async #joined<Answer extends WriteOutcome>(
    idempotency: Idempotency,
    act: () => Promise<Answered<Answer>>,
  ): Promise<Answer> {
    const { key, request } = idempotency
    checkIdempotencyKey(key)
    const stored = this.#keyOf(idempotency)
    const running = this.#running.get(stored)
    if (running) {
      if (running.request !== request) throw idempotencyConflict(key)
      return running.answer as Promise<Answer>
    }
    const done = act()
    const answer = done.then((answered) => answered.answer)
    this.#running.set(stored, { request, answer })
    const forget = () => this.#running.delete(stored)
    void done.then(({ kept }) => kept?.then(forget) ?? forget(), forget)
    return answer
  }

  /**
   * Calls `act` with the put that records the request. `act` must include that put in the write's
   * commit.
   */
  #withReceipt<T>(
    idempotency: Idempotency,
    foreseen: AnswerForecast | undefined,
    act: (put: AnsweredRecord) => Promise<T>,
  ): Promise<T> {
    const key = this.#keyOf(idempotency)
    const value = encode({ request: idempotency.request, foreseen })
    return this.#leases.use((lease) => act({ kind: 'put', key, value, lease }))
  }

  #keyOf({ key, principal }: Idempotency): string {
    const { node, hasPrincipals } = this.#core.options
    return requestKey(node, key, hasPrincipals ? principal : undefined)
  }

  async #repeated<Answer extends WriteOutcome>(
    { key, request }: Idempotency,
    { value, createRevision }: KeyValue,
    recover?: Recover<Answer>,
  ): Promise<Answered<Answer>> {
    const record = decode(value)
    if (record.request !== request) throw idempotencyConflict(key)
    if (record.answer === undefined) {
      if (recover) return { answer: await recover(createRevision, record.foreseen) }
      const message = `The request was applied at revision ${createRevision}; its answer was not stored. Read the data instead.`
      const details = { revision: createRevision }
      throw new RegistryError('outcome_unknown', message, { details })
    }
    const answer = record.answer as Answer
    return { answer: { ...answer, isBehind: !(await this.#core.waitForView(answer.revision)) } }
  }

  /** Stores the answer in the background, unless it is too long. */
  #keep<Answer>(put: AnsweredRecord, { request }: Idempotency, answer: Answer): Answered<Answer> {
    const value = encode({ request, answer })
    const isKept = value.length <= IDEMPOTENCY_LIMITS.answerBytes
    return { answer, kept: isKept ? this.#answers.keep({ ...put, value }) : undefined }
  }
}

/**
 * Adds the receipt to a commit. If the receipt already exists, the commit fails and returns the
 * receipt as its last result.
 */
function withReceipt(commit: Commit, receipt: AnsweredRecord, assumed?: Compare): Commit {
  const { key } = receipt
  const compares: Compare[] = [...commit.compares, { kind: 'exists', key, exists: false }]
  if (assumed) compares.push(assumed)
  return {
    compares,
    then: [...commit.then, receipt],
    otherwise: [...(commit.otherwise ?? []), { kind: 'get', key }],
  }
}

function checkIdempotencyKey(key: string): void {
  const { keyCharacters } = IDEMPOTENCY_LIMITS
  if (key === '') throw invalidArgument('An Idempotency-Key must have at least one character.')
  checkLimit('idempotency key characters', keyCharacters, key.length)
  checkText('idempotency key', key, keyCharacters * 4)
}

function idempotencyConflict(key: string): RegistryError {
  const message = `The Idempotency-Key "${key}" was used for another request; use a new key.`
  return new RegistryError('idempotency_conflict', message, { details: { key } })
}

/**
 * The field name that marks base64-encoded bytes, since JSON has no byte type. No answer has a
 * field with this name.
 */
const BYTES = '$base64'

function encode(record: Record): Uint8Array {
  // A replacer is slow, and most answers have only plain fields.
  const isFlat = Object.values(record.answer ?? {}).every((field) => typeof field !== 'object')
  return Buffer.from(JSON.stringify(record, isFlat ? undefined : bytesByName))
}

/** `Buffer.toJSON` runs before the replacer, so read the original value. */
function bytesByName(this: unknown, name: string, value: unknown): unknown {
  const item = (this as { readonly [name: string]: unknown })[name]
  return item instanceof Uint8Array ? { [BYTES]: Buffer.from(item).toString('base64') } : value
}

function decode(value: Uint8Array): Record {
  const text = Buffer.from(value.buffer, value.byteOffset, value.length).toString()
  return JSON.parse(text, (_, item: unknown) =>
    typeof item === 'object' && item !== null && BYTES in item
      ? new Uint8Array(Buffer.from(String(item[BYTES]), 'base64'))
      : item,
  ) as Record
}
