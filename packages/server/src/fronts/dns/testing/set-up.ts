/**
 * The DNS front on real planes, without sockets, so that a test can choose the source of a query.
 *
 * @module
 */

import { decode, encode, type Answer, type Packet, type RecordType } from 'dns-packet'
import ipaddr from 'ipaddr.js'
import { seededRandom } from '@rollcall/runtime'
import { createAuthorize } from '../../../security/index.ts'
import { setUpApp, type AppHarness, type AppSetUp } from '../../../testing/app-harness.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import { Responder, type ResponderOptions, type Transport } from '../responder.ts'

interface Asked {
  readonly source?: string
  readonly transport?: Transport
  /** The size in the EDNS options. By default, the query has none. */
  readonly size?: number
}

export interface Response {
  readonly answers: readonly Answer[]
  readonly authorities: readonly Answer[]
  readonly additionals: readonly Answer[]
  readonly rcode: string
  readonly flag_tc: boolean
  readonly flag_aa: boolean
  readonly flag_ra: boolean
  readonly questions: Packet['questions']
}

export interface DnsHarness extends AsyncDisposable {
  readonly app: AppHarness
  readonly options: ResponderOptions
  readonly responder: Responder
  readonly lines: readonly string[]
  ask(name: string, type?: RecordType, asked?: Asked): Response
  /** The sorted data of the answers; without any, `NODATA` or the response code. */
  look(name: string, type?: RecordType, asked?: Asked): string
  /** As `look`, for a response that may need a lookup. */
  find(name: string, type?: RecordType, asked?: Asked): Promise<string>
}

export const FAR = '192.0.2.1'

export async function setUpDns(
  setUp: AppSetUp & { readonly rate?: number; readonly answersMax?: number } = {},
): Promise<DnsHarness> {
  const app = await setUpApp(setUp)
  const { log, lines } = recordingLog()
  const options: ResponderOptions = {
    ...app,
    domains: ['rollcall', 'sd.example.org'],
    ttl: 7,
    answersMax: setUp.answersMax ?? 100,
    rate: setUp.rate,
    ownHost: '10.9.9.9',
    authorize: createAuthorize(undefined, { file: app.accessFile }),
    random: seededRandom(1),
    log,
  }
  const responder = new Responder(options)
  const respond = (name: string, type?: RecordType, asked: Asked = {}) =>
    responder.respond(
      queryOf(name, type, asked.size),
      asked.source ?? FAR,
      asked.transport ?? 'udp',
    )
  const ask: DnsHarness['ask'] = (...question) => responseOf(respond(...question))
  return {
    app,
    options,
    responder,
    lines,
    ask,
    look: (...question) => summaryOf(ask(...question)),
    find: async (...question) => summaryOf(responseOf(await respond(...question))),
    async [Symbol.asyncDispose]() {
      await app[Symbol.asyncDispose]()
    },
  }
}

export function queryOf(name: string, type: RecordType = 'A', size?: number): Buffer {
  const additionals = size === undefined ? [] : [optionsOf(size)]
  return encode({ id: 77, type: 'query', questions: [{ name, type }], additionals })
}

/** The name of the PTR record of an address. */
export function reverseOf(ip: string): string {
  const bytes = ipaddr.parse(ip).toByteArray()
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`
  return `${Buffer.from(bytes).toString('hex').split('').reverse().join('.')}.ip6.arpa`
}

/** A message with its length, as TCP carries it. */
export function framed(message: Buffer): Buffer {
  return Buffer.concat([Buffer.from([message.length >> 8, message.length & 255]), message])
}

export function optionsOf(udpPayloadSize: number, ednsVersion = 0): Answer {
  const rest = { extendedRcode: 0, flags: 0, flag_do: false, options: [] }
  return { name: '.', type: 'OPT', udpPayloadSize, ednsVersion, ...rest }
}

export function responseOf(message: ReturnType<Responder['respond']>): Response {
  if (!Buffer.isBuffer(message)) throw new Error('There is no response, or not yet.')
  return decode(message) as unknown as Response
}

function summaryOf({ rcode, answers }: Response): string {
  if (rcode !== 'NOERROR') return rcode
  return answers.length === 0 ? 'NODATA' : answers.map(dataOf).sort().join(', ')
}

export function dataOf(record: Answer): string {
  if (record.type === 'SRV') {
    const { priority, weight, port, target } = record.data
    return `${priority} ${weight} ${port} ${target}`
  }
  return 'data' in record && typeof record.data === 'string' ? record.data : record.type
}
