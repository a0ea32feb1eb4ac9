/**
 * The values that differ between two runs of one version. Each rule hides changes, so it must be
 * as narrow as possible. A place is written without indexes: `body.instances[].id`.
 *
 * @module
 */

interface PlaceRule {
  /** Default: every call. */
  readonly call?: RegExp
  readonly place: RegExp
}

/** Calls whose body is a document for people or generators, which every release changes. */
export const DOCUMENTS = /: GET \/(?:ui|docs|openapi\.json)\b/

/** Parts of a text that their form identifies, wherever they occur. */
export const VOLATILE_TEXTS: readonly { readonly pattern: RegExp; readonly what: string }[] = [
  { pattern: /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, what: 'UUID' },
  { pattern: /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g, what: 'ISO time' },
  { pattern: /\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT/g, what: 'HTTP date' },
  { pattern: /\b[\da-z]{11}\.[\da-z]+\.n1\b/g, what: 'resume token' },
  { pattern: /(?<=n1 (?:remembers|started) )\d+ \w+/g, what: 'uptime' },
]

/** Numbers and strings of which only the type is compared. */
export const VOLATILE_PLACES: readonly (PlaceRule & { readonly what: string })[] = [
  { place: /^headers\.content-length$/, what: 'length' },
  { place: /\.(?:tookMs|remainingMs)$/, what: 'duration' },
  { place: /^headers\.x-consul-index$/, what: 'index' },
  { call: DOCUMENTS, place: /^headers\.etag$/, what: 'checksum' },
  { place: /\.metadata\.memoryLimit$/, what: 'bytes' },
  { place: /\.(?:contentVersion|incarnation)$/, what: 'logical time' },
  // A revision counts all writes of the node, so one more write would change every later answer.
  { place: /\.revision$/, what: 'revision' },
  { call: /\/cluster\b/, place: /^body\.instances\.root$/, what: 'checksum' },
  { call: /\/backup\b/, place: /^body\[\]\.(?:v|sha256)$/, what: 'encoded record' },
  { call: /\/(?:leases|holders|resource-changes)\?/, place: /^body\.next$/, what: 'cursor' },
  { call: /\/resource-changes\b/, place: /^body\.changes\[\]\.id$/, what: 'random id' },
  // The history of resources has random keys, so LMDB may need another number of pages.
  { call: /^lodastack: GET \/api\/v1\/stats/, place: /^body\.data\.sizeBytes$/, what: 'bytes' },
  { call: /apps\/delta/, place: /\.versions__delta(?:\[\]\.#text)?$/, what: 'checksum' },
]

/** Items of a list that depend on timing, and are therefore not compared. */
export const VOLATILE_ITEMS: readonly (PlaceRule & { readonly item: RegExp })[] = [
  // A removal in a delta of Eureka may lack the changes of the instance's last second.
  { call: /apps\/delta/, place: /\.application$/, item: /"DELETED"/ },
  // A record of the history of resources has a random name, and contains its time.
  { call: /\/backup\b/, place: /^body$/, item: /"k":"j\// },
  // The first page has the smallest of the random ids.
  { call: /\[query limit=1\]/, place: /^body\.(?:leases|holders)$/, item: /./ },
]

/** Lists whose order is random, or depends on timing. */
export const UNORDERED_LISTS: readonly PlaceRule[] = [
  { call: /DNS /, place: /^body\.(?:answers|additionals)$/ },
  { call: /apps\/delta/, place: /\.(?:application|instance)$/ },
  // These are sorted by random ids.
  { place: /^body\.(?:leases|holders)$/ },
  { call: /\/backup\b|\/session\/(?:list|node)|\/lease\/list/, place: /^body$/ },
]
