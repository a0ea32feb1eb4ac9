/**
 * The grammar of the names below a domain, and how they spell the names of the registry.
 *
 * @module
 */

const LABEL_MAX_LENGTH = 63
const KINDS = ['service', 'node', 'namespace', 'addr'] as const
const QUALIFIERS = new Map<string, 'env' | 'zone'>([
  ['env', 'env'],
  ['zone', 'zone'],
  ['dc', 'zone'],
])

export interface Name {
  /** `place` has only an env or a zone, and `bare-zone` a zone without the word `zone`. */
  readonly kind: (typeof KINDS)[number] | 'place' | 'bare-zone'
  /** The labels before the kind. */
  readonly head: readonly string[]
  readonly env: string | undefined
  /** Folded. */
  readonly zone: string | undefined
}

/** One way to read the labels of a service. */
export interface Reading {
  readonly service: string
  /** A tag or a scheme. Folded. */
  readonly selector: string | undefined
}

/** Reads `HEAD.KIND[.ENV.env][.ZONE[.zone|.dc]]`. Returns undefined for any other name. */
export function parseName(labels: readonly string[]): Name | undefined {
  const place: { env?: string; zone?: string } = {}
  let kind: Name['kind'] = 'place'
  let end = labels.length
  while (end > 0) {
    const label = labels[end - 1] ?? ''
    // As in Consul, `_orders._tcp` needs no `service` after it.
    const found = label.startsWith('_') ? 'service' : KINDS.find((one) => one === label)
    if (found) {
      kind = found
      if (label === found) end -= 1
      break
    }
    const qualifier = QUALIFIERS.get(label)
    if (place[qualifier ?? 'zone'] !== undefined) return undefined
    if (!qualifier) kind = 'bare-zone'
    end -= qualifier ? 2 : 1
    place[qualifier ?? 'zone'] = labels[end] ?? ''
  }
  const head = labels.slice(0, Math.max(end, 0))
  return { kind, head, env: place.env, zone: place.zone && fold(place.zone) }
}

/** Returns the readings of the labels before `service`, the longest service name first. */
export function* readingsOf(head: readonly string[]): Iterable<Reading> {
  const last = head.at(-1) ?? ''
  if (last.startsWith('_')) {
    const service = joinLabels(head.slice(0, -1)).replace(/^_/, '')
    yield { service, selector: last === '_tcp' ? undefined : fold(last.slice(1)) }
    return
  }
  for (let at = 0; at < head.length; at += 1) {
    yield { service: joinLabels(head.slice(at)), selector: selectorOf(head.slice(0, at)) }
  }
}

/** Reads `TAG`, or `_TAG._tcp` as in RFC 2782. */
function selectorOf(labels: readonly string[]): string | undefined {
  const text = joinLabels(labels)
  if (text === '' || text === '_tcp') return undefined
  return fold(/^_(.+)\._tcp$/.exec(text)?.[1] ?? text)
}

/** A label of the greatest length continues in the next one. */
export function joinLabels(labels: readonly string[]): string {
  return labels.reduce(
    (text, label, at) =>
      at === 0 || labels[at - 1]?.length === LABEL_MAX_LENGTH ? text + label : `${text}.${label}`,
    '',
  )
}

/** Names are equal in DNS if their folded forms are. Many resolvers accept only letters, digits and `-`. */
export function fold(name: string): string {
  return name.toLowerCase().replace(/[._:/]/g, '-')
}
