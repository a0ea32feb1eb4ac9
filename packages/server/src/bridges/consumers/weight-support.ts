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
  /** Completes the sentence "NAME clients…". Absent if all clients skip the weight 0. */
  readonly atZero?: string
  readonly hasFractions: boolean
  /** Completes the sentence "NAME clients…". Absent if all clients divide their calls by weight. */
  readonly limitation?: string
  /** Set if `atZero` and `limitation` describe only some of the protocol's clients. */
  readonly isOfSomeClients?: true
}

const OPT_IN = 'ignore weights unless their balancer is configured for them'
const DUBBO_ADVICE =
  'Drain a Dubbo provider both in the service of its application and in its "providers:" services.'
const CALLS_ZERO = 'still call an instance with the weight 0'

/** Undefined for a protocol whose clients send no traffic. */
const SUPPORT: Readonly<Record<ReadingProtocol, WeightSupport | undefined>> = {
  native: { name: 'SDK', hasFractions: true },
  // Dubbo and Spring both use `nacos-client`, and no request shows which balancer is behind it.
  nacos: {
    name: 'Nacos',
    atZero: `such as Dubbo ${CALLS_ZERO}`,
    hasFractions: true,
    limitation: `such as Dubbo, and Spring without Nacos' balancer, ignore weights`,
    isOfSomeClients: true,
  },
  dns: { name: 'DNS', hasFractions: true, limitation: 'get weights only in SRV records' },
  bilibili: { name: 'bilibili', atZero: CALLS_ZERO, hasFractions: false },
  consul: { name: 'Consul', atZero: CALLS_ZERO, hasFractions: false, limitation: OPT_IN },
  eureka: { name: 'Eureka', atZero: CALLS_ZERO, hasFractions: false, limitation: OPT_IN },
  article: {
    name: '"article"',
    atZero: CALLS_ZERO,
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
    const affects = SUPPORT[protocol]?.isOfSomeClients ? 'may affect' : 'affects'
    const who = [
      named.total > 0 ? `${affects} ${consumersText(named)}` : [],
      readAll.total > 0 ? `may affect ${consumersText(readAll)}` : [],
    ].flat()
    if (who.length === 0) return []
    const shortcoming = shortcomingOf(protocol, weighting)
    return `${SUPPORT[protocol]?.name} clients ${shortcoming}, which ${who.join(', and ')}.`
  })
  if (sentences.length === 0) return undefined
  const advice = 'To stop the traffic from all clients, drain the instance.'
  const hasNacos = consumers.some(({ protocol, named }) => protocol === 'nacos' && named.total > 0)
  return [...sentences, advice, ...(hasNacos ? [DUBBO_ADVICE] : [])].join(' ')
}

function shortcomingOf(protocol: ReadingProtocol, weighting: WeightKind): string | undefined {
  const support = SUPPORT[protocol]
  if (!support) return undefined
  const { atZero, hasFractions, limitation } = support
  if (weighting === 'zero') return atZero
  if (weighting === 'whole' || hasFractions) return limitation
  const rounding = 'get each weight rounded to a whole number of at least 1'
  return limitation === undefined ? rounding : `${rounding} and ${limitation}`
}
