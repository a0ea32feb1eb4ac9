/**
 * Carries the origin of a heartbeat to the node that calls the machine, in the metadata of its
 * instance. Clients can write metadata too, so the node that accepts the heartbeat signs it.
 *
 * @module
 */

import { createHmac, scryptSync } from 'node:crypto'
import type { CallOrigin, CallRule } from '../../security/index.ts'
import type { SentinelMachine } from './machine.ts'

type Named = Pick<SentinelMachine, 'app' | 'id' | 'ip'>

export const ORIGIN_KEY = 'rollcall.origin'

/**
 * Replaces the real source address, which may differ with each heartbeat. Each such change would be
 * replicated.
 */
const ELSEWHERE = 'another address'
const SIGNATURE_CHARACTERS = 22
const FORM = /^(?<came>\w+):(?<machine>.*):(?<signature>[\w-]+)$/s

export class Origins {
  readonly #rule: () => CallRule
  readonly #secrets: readonly string[]
  #keys: readonly (Buffer | string)[] | undefined

  /** The first secret is used to sign. Signatures made with any of the secrets are accepted. */
  constructor(rule: () => CallRule, secrets: readonly string[]) {
    this.#rule = rule
    this.#secrets = secrets
  }

  /** Returns the signed origin of a heartbeat. `from` is the result of `directAddress`. */
  write(named: Named, from: string | undefined): string {
    const rule = this.#rule()
    const origin = rule.originOf(from)
    const isOwn = origin.address === rule.originOf(named.ip).address
    const came = origin.address === undefined ? 'proxy' : isOwn ? 'own' : 'other'
    const text = `${came}:${rule.isLocalCall(origin, named.ip) ? (origin.machine ?? '') : ''}`
    return `${text}:${signatureOf(named, text, this.#derived[0] ?? '')}`
  }

  /**
   * Verifies and decodes an origin. Returns undefined unless a node of this cluster has written
   * `text` for this machine.
   */
  read(named: Named, text: string | undefined): CallOrigin | undefined {
    const { came, machine, signature } = FORM.exec(text ?? '')?.groups ?? {}
    const isSigned = (key: Buffer | string): boolean =>
      signature === signatureOf(named, `${came}:${machine}`, key)
    if (came === undefined || !this.#derived.some(isSigned)) return undefined
    if (came === 'proxy') return {}
    const address = came === 'own' ? this.#rule().originOf(named.ip).address : ELSEWHERE
    return { ...(address !== undefined && { address }), ...(machine ? { machine } : {}) }
  }

  /**
   * The signing keys. They are derived with scrypt because every reader of the instance sees a
   * signature, which must not make the secret easy to guess.
   */
  get #derived(): readonly (Buffer | string)[] {
    this.#keys ??= this.#secrets.map((secret) => secret && scryptSync(secret, ORIGIN_KEY, 32))
    return this.#keys
  }
}

function signatureOf({ app, id }: Named, text: string, key: Buffer | string): string {
  const hmac = createHmac('sha256', key).update(JSON.stringify([app, id, text]))
  return hmac.digest('base64url').slice(0, SIGNATURE_CHARACTERS)
}
