/**
 * Writes copies into one namespace, with the API of Nacos' clients. A copy is an ephemeral instance
 * with heartbeats.
 *
 * @module
 */

import { NACOS_BEAT_KEYS, NACOS_WEIGHT_MAX, withNacosGroup } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { notUnderstood, type Answer } from '../endpoint.ts'
import { partsOf, type NacosEntries, type CatalogPlace } from './nacos-catalog.ts'
import { objectOf, stringIn, type SideEntry } from '../side.ts'

/** The codes with which API v1 and v3 answer a heartbeat for an unknown instance. */
const UNKNOWN: ReadonlySet<unknown> = new Set([20_404, 21_003])
const PATHS = { v1: '/v1/ns/instance', v3: '/v3/client/ns/instance' } as const

export interface CopiesOptions extends CatalogPlace {
  readonly version: NacosEntries['version']
  readonly ttlMs: number
  /**
   * Whether to send the id of a copy. Rollcall stores a copy under its own id, whereas Nacos knows
   * only the address.
   */
  readonly sendsIds: boolean
}

export class NacosCopies {
  readonly #options: CopiesOptions

  constructor(options: CopiesOptions) {
    this.#options = options
  }

  async put(copy: SideEntry): Promise<void> {
    const { endpoint, version, ttlMs } = this.#options
    const form = this.#parametersOf(copy, {
      weight: String(Math.min(Number(copy.fields['weight']), NACOS_WEIGHT_MAX)),
      enabled: String(copy.status !== 'disabled'),
      healthy: String(copy.status !== 'unhealthy'),
      metadata: JSON.stringify({
        ...copy.metadata,
        [NACOS_BEAT_KEYS.timeout]: String(ttlMs),
        [NACOS_BEAT_KEYS.delete]: String(ttlMs),
      }),
    })
    endpoint.check(await endpoint.send('POST', PATHS[version], form))
  }

  /**
   * Sends a heartbeat without the `beat` parameter. With that parameter, Nacos would recreate an
   * unknown instance, enabled and without a fingerprint.
   */
  async renew(copy: SideEntry): Promise<boolean> {
    const { endpoint, version } = this.#options
    const answer: Answer = await (version === 'v3'
      ? endpoint.send('POST', PATHS.v3, this.#parametersOf(copy, { heartBeat: 'true' }))
      : endpoint.send('PUT', `${PATHS.v1}/beat?${this.#parametersOf(copy).toString()}`))
    const { code } = objectOf(tryJson(answer.text))
    if (UNKNOWN.has(code)) return false
    endpoint.check(answer)
    if (code === undefined) throw notUnderstood(answer)
    return true
  }

  /** Deregisters a copy. Nacos does not report whether the instance existed. */
  async remove(copy: SideEntry): Promise<void> {
    const { endpoint, version } = this.#options
    const path = `${PATHS[version]}?${this.#parametersOf(copy).toString()}`
    endpoint.check(await endpoint.send('DELETE', path))
  }

  #parametersOf(
    { service, id, fields }: SideEntry,
    more: Record<string, string> = {},
  ): URLSearchParams {
    const { namespace, version, sendsIds } = this.#options
    const { group, name } = partsOf(service)
    return new URLSearchParams({
      namespaceId: namespace,
      groupName: group,
      serviceName: version === 'v3' ? name : withNacosGroup({ group, name }),
      ip: stringIn(fields['ip']),
      port: stringIn(fields['port']),
      clusterName: stringIn(fields['clusterName']),
      ephemeral: 'true',
      ...(sendsIds && { copyId: id }),
      ...more,
    })
  }
}
