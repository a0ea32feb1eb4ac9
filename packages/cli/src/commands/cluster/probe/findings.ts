/**
 * Turns the faults of a probe into one risk or note for each kind of fault. Pure.
 *
 * @module
 */

import type { CheckName, Finding } from '@rollcall/protocol'
import { listed } from '@rollcall/protocol/diagnosis'
import { appendTo } from '@rollcall/runtime'
import type { FailureKind, Fault, FaultKind, OmissionKind } from './faults.ts'

export interface ProbeFindings {
  readonly risks: readonly string[]
  readonly notes: readonly string[]
}

interface Failure {
  /** `where` lists the addresses with their reasons. */
  readonly text: (where: string) => string
  /** The checks that can explain this failure, if they have a finding about the same nodes. */
  readonly explainedBy: readonly CheckName[]
  /** Text that the finding must contain to count as an explanation. */
  readonly words?: string
}

const FAILURES: Readonly<Record<FailureKind, Failure>> = {
  answer: {
    text: (where) =>
      `The probe got no answer to a small request at ${where}. Read the log of the node, and check the proxies and firewalls between this machine and the node.`,
    explainedBy: ['peers'],
  },
  certificate: {
    text: (where) =>
      `This command does not trust the certificate of ${where}, so clients with the same CA cannot connect there. Install a valid certificate of that CA.`,
    explainedBy: ['certificates'],
  },
  proxy: {
    text: (where) =>
      `A request of the probe failed without an error of the registry at ${where}. If there is a proxy, let it pass all methods and headers, and only to ready nodes. Otherwise read the log of the node.`,
    explainedBy: [],
  },
  write: {
    text: (where) =>
      `The probe could not use the catalog at ${where}, so clients there cannot write keys or take locks. Check with "rollcall members" that a majority of the voters is running, and read the log of the node.`,
    explainedBy: ['catalog'],
  },
  large: {
    text: (where) =>
      `The probe could not write and read a key of several kilobytes at ${where}, although small requests work. Check the body limit of any proxy, and the MTU between this machine and the address, and between the nodes.`,
    explainedBy: [],
  },
  stale: {
    text: (where) =>
      `The probe read another value than it had just written at ${where}. Turn off the cache of the proxy at that address.`,
    explainedBy: [],
  },
  separate: {
    text: (where) =>
      `The probe did not find its key at ${where}, so clients get different keys and locks. Check that the nodes share one catalog (--raft and --join, or the same --etcd), and that a load balancer leads only to these nodes.`,
    explainedBy: ['catalog', 'peers'],
  },
  full: {
    text: (where) =>
      `A limit refused a write of the probe at ${where}. Check the memory and the disk of the node, and the limits that "rollcall whoami" shows.`,
    explainedBy: ['memory', 'disk', 'etcd', 'instances'],
  },
  register: {
    text: (where) =>
      `The probe could not register and read an instance at ${where}. Read the log of the node, and of any proxy at that address.`,
    explainedBy: [],
  },
  replication: {
    text: (where) =>
      `The probe did not find its instance at ${where}, so clients get different instances. Check UNSENT and IN SYNC in "rollcall members", and that a load balancer leads only to the nodes of this cluster.`,
    explainedBy: ['peers', 'instances'],
  },
  env: {
    text: (where) =>
      `The default env differs between ${where}, so a client that names no env does not find the instances of the other addresses. Give all nodes the same --env, and restart one node at a time.`,
    explainedBy: ['options'],
    words: ' env is ',
  },
  dns: {
    text: (where) =>
      `A DNS query of the probe failed at ${where}. Open the port for both UDP and TCP. If its machine has several addresses, start the node with one of them in --dns.`,
    explainedBy: [],
  },
  grpc: {
    text: (where) =>
      `The first call of a Nacos client failed at ${where}. Open this gRPC port, and let any proxy forward it as plain TCP.`,
    explainedBy: [],
  },
}

const OMISSIONS: Readonly<Record<OmissionKind, (where: string) => string>> = {
  unreachable: (where) =>
    `Not probed, since this machine does not reach the node at its advertised address: ${where}. Run the probe in the network of the nodes, or add an address of the node to --server.`,
  untrusted: (where) =>
    `Not probed, since the address must not get the token unasked: ${where}. To probe it, add it to --server.`,
  rights: (where) =>
    `Not probed for lack of a right: ${where}. Run the probe with a token that has the right.`,
  limited: (where) =>
    `Not fully probed, since the caller has exceeded its rate of writes: ${where}. Try again later.`,
  unready: (where) =>
    `Not fully probed, since the node is not ready: ${where}. Try again when it is ready.`,
  unfinished: (where) =>
    `Not fully probed, since the time was over: ${where}. Try again with a longer --timeout.`,
  dns_refused: (where) =>
    `DNS answers were not probed, since the node refuses queries from this machine: ${where}. Run the probe in a network that the access file lists.`,
  port_unknown: (where) => `DNS or gRPC was not probed, since the port is unknown: ${where}.`,
  port_private: (where) =>
    `Not probed, since the port listens on an address that this machine does not reach: ${where}. Run the probe on the machine of the node.`,
  port_unforwarded: (where) =>
    `The nodes have a port that does not answer at an address in --server: ${where}. If clients use the port at that address, forward it to the nodes.`,
}

/**
 * Turns faults into risks and notes. `known` has the risks that the nodes have already reported.
 * The faults that those risks explain are only summarized in one note.
 */
export function findingsOf(faults: readonly Fault[], known: readonly Finding[]): ProbeFindings {
  const byKind = new Map<FaultKind, Fault[]>()
  const explained: string[] = []
  const checks = new Set<CheckName>()
  for (const fault of faults.toSorted((a, b) => a.at.label.localeCompare(b.at.label))) {
    const check = explainingCheck(fault, known)
    if (check === undefined) appendTo(byKind, fault.kind, fault)
    else {
      explained.push(fault.at.label)
      checks.add(check)
    }
  }
  const risks: string[] = []
  const notes: string[] = []
  for (const [kind, ofKind] of byKind) {
    if (isFailure(kind)) risks.push(FAILURES[kind].text(whereText(ofKind)))
    else notes.push(OMISSIONS[kind](whereText(ofKind)))
  }
  if (explained.length > 0) {
    notes.push(
      `The probe failed at ${listed(distinct(explained))}, which the findings of ${listed([...checks].map((check) => `"${check}"`))} can explain.`,
    )
  }
  return { risks, notes }
}

function isFailure(kind: FaultKind): kind is FailureKind {
  return kind in FAILURES
}

function explainingCheck(fault: Fault, known: readonly Finding[]): CheckName | undefined {
  const { kind, at, from } = fault
  if (!isFailure(kind)) return undefined
  const { explainedBy, words = '' } = FAILURES[kind]
  const involved = from ? [at, from] : [at]
  return known
    .filter(({ message }) => message.includes(words))
    .filter((finding) => involved.some(({ node }) => node === undefined || names(finding, node)))
    .flatMap(({ check, affects }) => [check, ...affects])
    .find((check) => explainedBy.includes(check))
}

function names({ nodes, message }: Finding, node: string): boolean {
  return nodes.includes(node) || message.split(/\.?(?:[\s,;:()]+|$)/).includes(node)
}

/** Lists the addresses that have the same reasons together. */
function whereText(faults: readonly Fault[]): string {
  const byReasons = new Map<string, string[]>()
  for (const label of distinct(faults.map(({ at }) => at.label))) {
    const own = faults.filter(({ at }) => at.label === label)
    const sources = distinct(own.flatMap(({ from }) => from?.label ?? [])).toSorted()
    const reasons = distinct(own.map(({ reason }) => reason)).toSorted()
    const written = sources.length === 0 ? [] : [`written at ${listed(sources)}`]
    appendTo(byReasons, [...reasons, ...written].join('; '), label)
  }
  return listed([...byReasons].map(([reasons, labels]) => `${listed(labels)} (${reasons})`))
}

function distinct(texts: readonly string[]): string[] {
  return [...new Set(texts)]
}
