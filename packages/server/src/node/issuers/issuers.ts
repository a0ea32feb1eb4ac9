/**
 * The issuers of the current access file: follows their keys, and verifies their tokens.
 *
 * @module
 */

import { dirname, resolve } from 'node:path'
import { RegistryError } from '@rollcall/protocol'
import { LinkedSignal, untilAborted, type Actor } from '@rollcall/runtime'
import {
  IssuedTokens,
  type AccessList,
  type Issuer,
  type SignIn,
  type VerifiedToken,
} from '../../security/index.ts'
import type * as Checks from './check-token.ts'
import { IssuerKeys, type IssuerKeysOptions } from './issuer-keys.ts'
import { withdrawnIds, type PublishedKeys } from './published-keys.ts'
import { CheckQueue } from './check-queue.ts'

export interface IssuersOptions extends Omit<IssuerKeysOptions, 'issuer' | 'onChange'> {
  readonly access:
    | { readonly current: AccessList; onChange(listener: () => void): void }
    | undefined
  /** The paths of key files are relative to the access file. */
  readonly config: { readonly access?: string | undefined }
}

const SWEEP_EVERY_MS = 60_000
/** How many tokens with an unknown key may wait while their issuer is asked for its keys. */
const LOOKING_MAX = 2_000
const KEYCLOAK = /\/realms\/[^/]+$/

export class Issuers implements Actor {
  readonly tokens: IssuedTokens
  readonly #options: IssuersOptions
  /** The followed issuers, by the JSON of their entry in the access file. */
  readonly #followed = new Map<string, { readonly keys: IssuerKeys; stop: LinkedSignal }>()
  readonly #listeners: (() => void)[] = []
  readonly #checkQueue = new CheckQueue()
  #checks: Promise<typeof Checks> | undefined
  #risksOfFile: readonly string[] = []
  #looking = 0
  #sweptMs = 0

  constructor(options: IssuersOptions) {
    this.#options = options
    const verify = (token: string, address = '') => this.verify(token, address)
    this.tokens = new IssuedTokens({ verify, clock: options.clock })
  }

  get signIns(): SignIn[] {
    return this.#all.flatMap(({ issuer, current: { metadata } }) =>
      issuer.client === undefined ? [] : [{ ...issuer, client: issuer.client, metadata }],
    )
  }

  /**
   * Calls the listener for new keys or endpoints, after the cache has dropped the tokens of
   * withdrawn keys.
   */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** The problems of the issuers and of their entries in the file, as sentences for `doctor`. */
  get risks(): string[] {
    const ofKeys = this.#all.flatMap(({ issuer: { name }, current, problems }) => {
      const effect =
        current.keys.length > 0
          ? 'The node accepts its tokens with the last keys that it has.'
          : 'The node has no keys for this issuer, and refuses its tokens.'
      return problems.map((problem) => `The issuer "${name}" has a problem: ${problem} ${effect}`)
    })
    return [...ofKeys, ...this.#risksOfFile]
  }

  /** Resolves when each issuer has been read or asked once. */
  async settled(): Promise<void> {
    await Promise.all(this.#all.map((keys) => keys.settled()))
  }

  async run(signal: AbortSignal): Promise<void> {
    using running = new LinkedSignal(signal)
    const runs = new Set<Promise<void>>()
    const failures: unknown[] = []
    const follow = (keys: IssuerKeys): LinkedSignal => {
      const own = new LinkedSignal(running.signal)
      const run = Promise.all([keys.run(own.signal), this.#loadChecks()])
        .then(undefined, (error: unknown) => {
          failures.push(error)
          running.abort()
        })
        .then(() => {
          own.release()
          runs.delete(run)
        })
      runs.add(run)
      return own
    }
    this.#update(follow)
    this.#options.access?.onChange(() => {
      if (!running.signal.aborted) this.#update(follow)
    })
    await untilAborted(running.signal)
    await Promise.all(runs)
    if (failures.length > 0) throw new AggregateError(failures, 'Following an issuer has failed.')
  }

  /**
   * Verifies a token. Rejects with `unauthenticated`, or with `unavailable` if the decision needs
   * keys that cannot be fetched from the issuer.
   */
  async verify(token: string, address: string): Promise<VerifiedToken> {
    const { issuersOf, checkToken } = await this.#loadChecks()
    const { clock } = this.#options
    this.#sweep()
    for (;;) {
      const sources = issuersOf(token, this.#all)
      await Promise.all(sources.map(({ opened }) => opened))
      const used = sources.map(({ issuer, current: { keys } }) => ({ issuer, keys }))
      const verified = await this.#checkQueue.run(address, () =>
        checkToken(token, used, clock.wallMs()),
      )
      // The access file or the keys may have changed during the check. The cache has then already
      // been cleared, so it would keep this result even if its key was withdrawn.
      const isCurrent = (source: IssuerKeys, at: number): boolean =>
        source.current.keys === used[at]?.keys && this.#all.includes(source)
      if (!sources.every(isCurrent)) continue
      if (verified) return verified
      if (!(await this.#lookAgain(sources))) throw unknownKey(sources)
    }
  }

  get #all(): IssuerKeys[] {
    return Array.from(this.#followed.values(), ({ keys }) => keys)
  }

  #loadChecks(): Promise<typeof Checks> {
    this.#checks ??= import('./check-token.ts')
    return this.#checks
  }

  #update(follow: (keys: IssuerKeys) => LinkedSignal): void {
    const list = this.#options.access?.current
    if (!list) return
    this.#risksOfFile = groupPathRisks(list)
    for (const reason of this.#risksOfFile)
      this.#options.log.warn({ check: 'access', reason }, 'found a risk')
    const wanted = new Map(list.issuers.map((issuer) => [JSON.stringify(issuer), issuer]))
    for (const [text, followed] of this.#followed) {
      if (wanted.has(text)) continue
      followed.stop.abort()
      this.#followed.delete(text)
      this.tokens.forget(({ issuer }) => issuer === followed.keys.issuer.name)
    }
    for (const [text, issuer] of wanted) {
      if (this.#followed.has(text)) continue
      const keys = this.#keysOf(issuer)
      this.#followed.set(text, { keys, stop: follow(keys) })
    }
  }

  #keysOf(issuer: Issuer): IssuerKeys {
    const base = dirname(this.#options.config.access ?? '')
    const onChange = (earlier: PublishedKeys): void => {
      const ids = withdrawnIds(earlier.keys, keys.current.keys)
      const isWithdrawn = ({ issuer: name, keyId }: VerifiedToken): boolean =>
        name === issuer.name && (keyId === undefined || ids.has(keyId))
      if (ids.size > 0) this.tokens.forget(isWithdrawn)
      for (const listener of this.#listeners) listener()
    }
    const path = issuer.keys === undefined ? undefined : resolve(base, issuer.keys)
    const keys = new IssuerKeys({ ...this.#options, issuer: { ...issuer, keys: path }, onChange })
    return keys
  }

  async #lookAgain(sources: readonly IssuerKeys[]): Promise<boolean> {
    if (this.#looking >= LOOKING_MAX)
      throw new RegistryError(
        'unavailable',
        'Too many tokens are waiting for new signing keys; retry.',
      )
    this.#looking += 1
    try {
      return (await Promise.all(sources.map((source) => source.lookAgain()))).includes(true)
    } finally {
      this.#looking -= 1
    }
  }

  /** Drops expired tokens from the cache. It needs no timer, since only `verify` makes the cache grow. */
  #sweep(): void {
    const { clock } = this.#options
    if (clock.monotonicMs() - this.#sweptMs < SWEEP_EVERY_MS) return
    this.#sweptMs = clock.monotonicMs()
    const nowMs = clock.wallMs()
    this.tokens.forget(({ endsAtMs }) => endsAtMs <= nowMs)
  }
}

function unknownKey(sources: readonly IssuerKeys[]): RegistryError {
  const unread = sources.find(
    ({ issuer, current, failure }) =>
      current.keys.length === 0 || (issuer.keys === undefined && failure !== undefined),
  )
  if (unread) {
    const message = `The node lacks the key of the token, and cannot get the keys of the issuer "${unread.issuer.name}"; retry, or ask an operator to run "rollcall doctor".`
    return new RegistryError('unavailable', message)
  }
  const names = sources.map(({ issuer }) => `"${issuer.name}"`).join(' or ')
  const remedy = sources.some(({ issuer }) => issuer.keys === undefined)
    ? 'if the key is new, retry in a minute'
    : 'if the key is new, ask an operator to add it to the JWKS file'
  const message = `The token is signed with a key that the issuer ${names} does not publish; ${remedy}.`
  return new RegistryError('unauthenticated', message)
}

/**
 * Returns a sentence for each Keycloak whose groups the file names without their path. Such an entry
 * works only while tokens omit the paths, and then it also matches `/hr/payments` for `/payments`. The
 * token does not show which group was meant, so a node can only report the entry.
 */
function groupPathRisks({ issuers, principals }: AccessList): string[] {
  const rules = [...principals.values()].flatMap(({ claims }) => claims)
  return issuers
    .filter(({ url }) => KEYCLOAK.test(url))
    .flatMap(({ name }) => {
      const groups = rules
        .flatMap(({ issuer, claims }) => (issuer === name ? claims : []))
        .flatMap(([path, value]) => (path.join('.') === 'groups' ? value : []))
      const [first, ...others] = new Set(groups.filter((group) => !group.startsWith('/')))
      if (first === undefined) return []
      const more = others.length > 0 ? ` and ${others.length} more` : ''
      return `The access file names the group "${first}"${more} of the issuer "${name}" without a path, so a subgroup of the same name in Keycloak gets its rights; turn on "Full group path" in the mapper of the client, and write the path, such as "/${first}".`
    })
}
