/**
 * The grammar of DNS names below a domain, and how registry names are spelled in DNS.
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
  /**
   * A `place` name has only an env or a zone. A `bare-zone` name has a zone without the word
   * `zone`.
   */
  readonly kind: (typeof KINDS)[number] | 'place' | 'bare-zone'
  /** The labels before the kind. */
  readonly head: readonly string[]
  readonly env: string | undefined
  readonly zone: string | undefined
  /** Whether the zone is written as Consul writes a data centre: alone, or before `dc`. */
  readonly mayBeDatacenter: boolean
}

/** One way to parse the labels of a service name. */
export interface ServiceLabels {
  readonly service: string
  /** A tag or a scheme. */
  readonly selector: string | undefined
}

/** Reads `HEAD.KIND[.ENV.env][.ZONE[.zone|.dc]]`. Returns undefined for any other name. */
export function parseName(labels: readonly string[]): Name | undefined {
  const place: { env?: string; zone?: string } = {}
  let kind: Name['kind'] = 'place'
  let mayBeDatacenter = true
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
    if (label === 'zone') mayBeDatacenter = false
    end -= qualifier ? 2 : 1
    place[qualifier ?? 'zone'] = labels[end] ?? ''
  }
  const head = labels.slice(0, Math.max(end, 0))
  return { kind, head, env: place.env, zone: place.zone, mayBeDatacenter }
}

/** Yields the ways to parse the labels before `service`, starting with the longest service name. */
export function* readingsOf(head: readonly string[]): Iterable<ServiceLabels> {
  const last = head.at(-1) ?? ''
  if (last.startsWith('_')) {
    const service = joinLabels(head.slice(0, -1)).replace(/^_/, '')
    yield { service, selector: last === '_tcp' ? undefined : last.slice(1) }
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
  return /^_(.+)\._tcp$/.exec(text)?.[1] ?? text
}

/**
 * Joins labels with dots. A label of the maximum length continues in the next label, without a dot.
 */
export function joinLabels(labels: readonly string[]): string {
  return labels.reduce(
    (text, label, at) =>
      at === 0 || labels[at - 1]?.length === LABEL_MAX_LENGTH ? text + label : `${text}.${label}`,
    '',
  )
}

/**
 * Folds a name to lowercase, with `-` for punctuation. Two names count as equal in DNS if their
 * folded forms are equal. Many resolvers accept only letters, digits and `-`.
 */
export function fold(name: string): string {
  return name.toLowerCase().replace(/[._:/]/g, '-')
}

/**
 * Whether part of a query matches a tag or a zone, ignoring case and allowing `-` for other
 * punctuation.
 */
export function spells(asked: string, name: string): boolean {
  if (asked.length !== name.length || fold(asked) !== fold(name)) return false
  const lower = name.toLowerCase()
  return asked.split('').every((character, at) => character === '-' || character === lower[at])
}

/**
 * Returns, in lowercase, the name that part of a query refers to. If several names match, the one
 * with the same punctuation as the query wins.
 */
export function meantBy(asked: string, names: readonly string[]): string | undefined {
  const fitting = [...new Set(names)].filter((name) => spells(asked, name))
  // A hyphen sorts before the characters that it stands for.
  return fitting.map((name) => name.toLowerCase()).sort()[0]
}

/** Returns the labels with which a query asks for a registry name. */
export function labelsOf(name: string): string[] {
  return (
    name
      .toLowerCase()
      .replace(/[:/]/g, '-')
      .match(/[^.]{1,63}/g) ?? []
  )
}
