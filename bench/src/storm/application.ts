/**
 * The calls of an application in a storm, in any protocol. Instances and services have the numbers
 * that `filled` takes.
 *
 * @module
 */

import { filled, SERVICES } from '../clients/requests.ts'

export const SETTINGS = 50
export const SETTING_VALUE = 'x'.repeat(96)
export const SETTING_BASE64 = Buffer.from(SETTING_VALUE).toString('base64')
/** The pause between an answer with the list of services and the next request for it. */
export const LIST_PAUSE_MS = 1_000

/** A server, and the number of requests that this process has sent to it. */
export interface Target {
  readonly url: string
  readonly grpcPort: number
  /** Consul's agent is made for one machine, so its server gets what the agents of all would send. */
  readonly registersInCatalog?: boolean | undefined
  requests: number
  /** The requests whose connection was lost. */
  failed: number
}

/** Decodes an answer. That happens after a measurement, so that it delays no request. */
export type Decode = () => string
export type OnAnswer = (answer: Decode) => void

/** A client with its own connections. A call rejects unless the server reports success. */
export interface Application {
  /** `build` is a template of a value in the metadata, by which a check finds the instance. */
  register(instance: number, build: string): Promise<void>
  heartbeat(instance: number): Promise<void>
  putSettings(): Promise<void>
  /** Resolves with a function that counts the settings in the answer. */
  readSettings(): Promise<() => number>
  readService(service: number): Promise<Decode>
  /** Watches until a request fails. The first answer is the whole service; later ones may be changes. */
  watchService(service: number, onAnswer: OnAnswer): Promise<void>
  /** Watches the list of services until a request fails. */
  watchList?(): Promise<void>
  close(): void
}

/** The metadata of an instance that has not changed. */
export const BUILD = 'build-{id}'

/** Returns the numbers of the first instances of a service. */
export function instancesOf(service: number, count: number): number[] {
  return Array.from({ length: count }, (_, nth) => nth * SERVICES + service)
}

/** Returns whether answers, from the newest back, contain all these instances. */
export function contain(answers: readonly Decode[], instances: readonly number[]): boolean {
  let missing = instances.map((instance) => filled(`"${BUILD}"`, instance))
  for (const answer of answers.toReversed()) {
    const text = answer()
    missing = missing.filter((build) => !text.includes(build))
    if (missing.length === 0) return true
  }
  return false
}
