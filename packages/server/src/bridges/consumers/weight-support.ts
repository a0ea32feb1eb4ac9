/**
 * What the clients of each protocol do with a weight, and the warning for an operator whose weights
 * will not have the effect that the shares promise. Pure.
 *
 * @module
 */

import { consumersText, type ConsumerSummary } from '@rollcall/protocol'
import type { WeightKind } from '../../instances/index.ts'
import type { ReadingProtocol } from './look-ups.ts'

interface WeightSupport {
  /** The name of the protocol, in the form that precedes "clients" in a sentence. */
  readonly name: string
  /** Whether the clients stop calling an instance with the weight 0. */
  readonly skipsZero: boolean
  readonly hasFractions: boolean
  /** Completes the sentence "NAME clients…". Absent if all clients divide their calls by weight. */
  readonly limitation?: string
}

const OPT_IN = 'ignore weights unless their balancer is configured for them'

/** Undefined for a protocol whose clients send no traffic. */
const SUPPORT: Readonly<Record<ReadingProtocol, WeightSupport | undefined>> = {
  native: { name: 'SDK', skipsZero: true, hasFractions: true },
  nacos: { name: 'Nacos', skipsZero: true, hasFractions: true },
  dns: {
    name: 'DNS',
    skipsZero: true,
    hasFractions: true,
    limitation: 'get weights only in SRV records',
  },
  bilibili: { name: 'bilibili', skipsZero: false, hasFractions: false },
  consul: { name: 'Consul', skipsZero: false, hasFractions: false, limitation: OPT_IN },
  eureka: { name: 'Eureka', skipsZero: false, hasFractions: false, limitation: OPT_IN },
  article: {
    name: '"article"',
    skipsZero: false,
    hasFractions: true,
    limitation: 'get no weights',
  },
  prometheus: undefined,
}

/** The consumers of a service that use one protocol. */
export interface ProtocolConsumers {
  readonly protocol: ReadingProtocol
  /** The consumers that look the service up by name. */
  readonly named: ConsumerSummary
  /** The consumers that fetch all services, and so may use this service. */
  readonly readAll: ConsumerSummary
}

/** Returns the protocols whose clients may not follow such weights. */
export function protocolsIgnoring(weighting: WeightKind): ReadingProtocol[] {
  const protocols = Object.keys(SUPPORT) as ReadingProtocol[]
  return protocols.filter((protocol) => shortcomingOf(protocol, weighting) !== undefined)
}

/** Builds the warning. Returns undefined if none of the protocols has a consumer. */
export function weightWarning(
  weighting: WeightKind,
  consumers: readonly ProtocolConsumers[],
): string | undefined {
  const sentences = consumers.flatMap(({ protocol, named, readAll }) => {
    const who = [
      named.total > 0 ? `affects ${consumersText(named)}` : [],
      readAll.total > 0 ? `may affect ${consumersText(readAll)}` : [],
    ].flat()
    if (who.length === 0) return []
    const shortcoming = shortcomingOf(protocol, weighting)
    return `${SUPPORT[protocol]?.name} clients ${shortcoming}, which ${who.join(', and ')}.`
  })
  if (sentences.length === 0) return undefined
  const advice = 'To stop the traffic from all clients, drain the instance.'
  return [...sentences, advice].join(' ')
}

function shortcomingOf(protocol: ReadingProtocol, weighting: WeightKind): string | undefined {
  const support = SUPPORT[protocol]
  if (!support) return undefined
  const { skipsZero, hasFractions, limitation } = support
  if (weighting === 'zero')
    return skipsZero ? undefined : 'still call an instance with the weight 0'
  if (weighting === 'whole' || hasFractions) return limitation
  const rounding = 'get each weight rounded to a whole number of at least 1'
  return limitation === undefined ? rounding : `${rounding} and ${limitation}`
}
