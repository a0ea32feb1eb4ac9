/**
 * Each kind of DNS name, valid and wrong, with each type of record.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import type { Scenario } from '../recording.ts'

const TYPES = ['A', 'AAAA', 'SRV', 'TXT', 'PTR', 'SOA', 'NS', 'ANY']

const VALID_NAMES = [
  'rollcall',
  'service.rollcall',
  'web.service.rollcall',
  'WEB.Service.consul',
  '_web._tcp.service.rollcall',
  'blue.web.service.rollcall',
  '_web._blue.service.rollcall',
  'web.service.default.env.rollcall',
  'web.service.eu.zone.rollcall',
  'web.service.eu.dc.rollcall',
  'web.service.eu.consul',
  'web.service.dc1.consul',
  'named.service.rollcall',
  'h1.node.rollcall',
  'pool.namespace.rollcall',
  '0a000001.addr.rollcall',
  '1.0.0.10.in-addr.arpa',
]

const WRONG_NAMES = [
  'unknown.service.rollcall',
  'red.web.service.rollcall',
  'web.service.unknown.env.rollcall',
  'web.service.unknown.consul',
  'web.rollcall',
  'unknown.node.rollcall',
  'xyz.addr.rollcall',
  '9.9.9.10.in-addr.arpa',
  'example.org',
]

const CONTENT = {
  'PUT /services/web/instances/a': { addresses: ['http://10.0.0.1:80'], tags: ['blue'], weight: 3 },
  'PUT /services/web/instances/b?zone=eu': { addresses: ['http://10.0.0.2:80'] },
  'PUT /services/web/instances/c': { addresses: ['http://[fd00::3]:80'] },
  'PUT /services/web/instances/d': { addresses: ['http://10.0.0.4:80'], status: 'down' },
  'PUT /services/web/instances/e': { addresses: ['http://10.0.0.5:80'], weight: 0 },
  'PUT /services/named/instances/a': { addresses: ['http://web.example.org:80'] },
  'POST /resources/machine?ns=pool': { id: 'm-1', properties: { hostname: 'h1', ip: '10.0.0.9' } },
}

export const DNS: Scenario = {
  name: 'dns',
  async run(recording) {
    const node = await recording.startNode()
    for (const [line, body] of Object.entries(CONTENT)) {
      await node.recordValid(line, { line: line.replace(' ', ` ${API_BASE}`), body })
    }
    for (const type of TYPES) {
      const lineOf = (name: string) => `DNS ${type} ${name}`
      for (const line of VALID_NAMES.map(lineOf)) await node.recordValid(line, { line })
      for (const line of WRONG_NAMES.map(lineOf)) await node.record(line, { line })
    }
  },
}
