/**
 * The text fragments from which JSON and XML documents are built.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { xmlOf, xmlText } from './xml.ts'

/** The texts before and after the content. */
export type Frame = readonly [string, string]

export interface Format {
  readonly type: string
  /** The text between two instances, and between two applications. */
  readonly separator: string
  readonly endOfApp: string
  startOfApp(name: string): string
  instance(shown: object): string
  /** Returns the frame of a document with a single application or instance. */
  root(name: 'application' | 'instance'): Frame
  list(version: number, hash: string): Frame
}

const JSON_FORMAT: Format = {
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

const XML_FORMAT: Format = {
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

export function formatFor({ accept }: IncomingHttpHeaders): Format {
  return accept?.includes('json') === true ? JSON_FORMAT : XML_FORMAT
}
