/**
 * Invented surveys, for tests.
 *
 * @module
 */

import type { Registration } from '@rollcall/client'
import { offersOf, type Survey } from '../registrations.ts'
import type { InterfaceAddress, Interfaces } from '../survey/host-bridges.ts'
import { machineAddresses, type MachineFacts } from '../survey/machine-facts.ts'
import { parseNetworkChoice } from '../survey/network-choice.ts'
import { networkFacts } from '../survey/network-facts.ts'
import type { ListeningSocket } from '../survey/socket-scanner.ts'

/** A machine with an IPv4 and an IPv6 address. */
export const MACHINE: MachineFacts = {
  hostname: 'box',
  addresses: ['192.0.2.5', '2001:db8::5'],
  bridges: [],
  assigned: [],
  chosen: undefined,
  temporary: [],
  cores: 4,
  memoryBytes: 8 * 2 ** 30,
  os: 'Debian GNU/Linux 12 (bookworm)',
  kernel: '6.1.0',
  arch: 'x64',
}

/** A socket on a port; by default `api`, pid 100, on all IPv4 addresses. */
export function socketOn(
  port: number,
  { address = '0.0.0.0', ...facts }: Partial<ListeningSocket['process'] & { address: string }> = {},
): ListeningSocket {
  const process = { pid: 100, name: 'api', command: '/opt/api -v', user: 'www', ...facts }
  const inode = `${process.pid}${port}`
  return { address, port, inode, process: { application: process.name, ...process } }
}

export function surveyOf(sockets: readonly ListeningSocket[], withoutProcess = 0): Survey {
  return { machine: MACHINE, scan: { sockets, withoutProcess, readable: true } }
}

/** The registrations of a survey without rules. */
export function registrationsOf(survey: Survey): Registration[] {
  return offersOf(survey, { rules: [] }).map(({ registration }) => registration)
}

/** Parses a text such as `eth0 10.0.0.1/24 fd00::1/64; eth1 10.9.0.1/24`. */
export function interfacesOf(text: string): Interfaces {
  const interfaces: Record<string, InterfaceAddress[]> = {}
  for (const [name = '', ...cidrs] of text.split('; ').map((one) => one.split(' '))) {
    interfaces[name] = cidrs.map((cidr) => ({
      address: cidr.replace(/\/.*/, ''),
      cidr,
      family: cidr.includes(':') ? 'IPv6' : 'IPv4',
      internal: name === 'lo',
      mac: '',
    }))
  }
  return interfaces
}

/** A machine with these interfaces, of which `docker0` is host-only, and a value of `--networks`. */
export function machineWith(text: string, networks?: string): MachineFacts {
  const interfaces = interfacesOf(text)
  const bridgeNames = ['docker0']
  const choice = networks === undefined ? undefined : parseNetworkChoice(networks)
  return {
    ...MACHINE,
    ...machineAddresses(interfaces, bridgeNames),
    ...networkFacts(interfaces, { bridgeNames, choice }),
  }
}
