/**
 * The text fragments from which JSON and XML documents are built.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { weightKeyIn } from '@rollcall/protocol'
import { varyWith } from '../shared/answers/gzip.ts'
import { isMirror } from '../shared/readers.ts'
import type { PresentedRow } from './rows.ts'
import { xmlOf, xmlText } from './xml.ts'

/** The texts before and after the content. */
export type Frame = readonly [string, string]

export interface Format {
  /** Identifies the format in cache keys. */
  readonly name: string
  readonly type: string
  readonly isForMirror?: true
  /** The text between two instances, and between two applications. */
  readonly separator: string
  readonly endOfApp: string
  startOfApp(name: string): string
  instance(shown: PresentedRow): string
  /** Returns the frame of a document with a single application or instance. */
  root(name: 'application' | 'instance'): Frame
  list(version: number, hash: string): Frame
}

const JSON_FORMAT: Format = {
  name: 'json',
  type: 'application/json',
  separator: ',',
  endOfApp: ']}',
  startOfApp: (name) => `{"name":${JSON.stringify(name)},"instance":[`,
  instance: (shown) => JSON.stringify(shown),
  root: (name) => [`{"${name}":`, '}'],
  list: (version, hash) => [
    `{"applications":{"versions__delta":"${version}","apps__hashcode":"${hash}","application":[`,
    ']}}',
  ],
}

/**
 * JSON in which every instance has a numeric `weight` in its metadata. APISIX rejects a whole service
 * if one weight is a string, and counts a missing weight as 100 instead of 1.
 */
const APISIX_FORMAT: Format = {
  ...JSON_FORMAT,
  name: 'apisix',
  instance(shown) {
    const { '@class': _emptyMap, ...pairs } = shown.metadata
    const metadata = Object.assign(pairs, { weight: weightKeyIn(pairs) ?? 1 })
    return JSON.stringify(Object.assign({}, shown, { metadata }))
  },
}

/** JSON without default keys, which a mirror must not copy to a registry whose own instances lack them. */
const MIRROR_FORMAT: Format = { ...JSON_FORMAT, name: 'mirror', isForMirror: true }

const XML_FORMAT: Format = {
  name: 'xml',
  type: 'application/xml',
  separator: '',
  endOfApp: '</application>',
  startOfApp: (name) => `<application><name>${xmlText(name)}</name>`,
  instance: (shown) => xmlOf('instance', shown),
  root: () => ['', ''],
  list: (version, hash) => [
    `<applications><versions__delta>${version}</versions__delta><apps__hashcode>${hash}</apps__hashcode>`,
    '</applications>',
  ],
}

/** The request headers that `formatFor` and `formatOfWholeList` read. */
export const FORMAT_VARY = varyWith('accept', 'via')
export const WHOLE_LIST_VARY = varyWith('accept', 'via', 'user-agent')

export function formatFor(headers: IncomingHttpHeaders): Format {
  if (headers.accept?.includes('json') !== true) return XML_FORMAT
  return isMirror({ headers }) ? MIRROR_FORMAT : JSON_FORMAT
}

/**
 * Returns the format for the list of all applications, which is the only list that APISIX reads. Its
 * requests name only its HTTP library. Other clients, such as Kratos, fail on a number in metadata.
 */
export function formatOfWholeList(headers: IncomingHttpHeaders): Format {
  const format = formatFor(headers)
  const isApisix = headers['user-agent']?.startsWith('lua-resty-http/') === true
  return isApisix && format === JSON_FORMAT ? APISIX_FORMAT : format
}
