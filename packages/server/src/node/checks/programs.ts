/**
 * Finds the running programs that get less than they ask for, or soon will. Most cases begin with an
 * upgrade or a change of the access file, and the programs themselves often report nothing.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, faultsText, MIRROR_SERVICE, type CheckName } from '@rollcall/protocol'
import { PROGRAM_RETRIES } from '@rollcall/protocol/diagnosis'
import { Slices, type Clock } from '@rollcall/runtime'
import type { ConsulModel } from '../../consul/index.ts'
import type { Limits, Shortfalls } from '../../bridges/index.ts'
import type { InstancePlane, ShownInstance } from '../../instances/index.ts'
import { agentRisks, type AgentParts } from './agents.ts'
import type { Findings } from './findings.ts'
import { mirrorRisks } from './mirrors.ts'

export interface ProgramParts {
  readonly instances: AgentParts['instances'] & Pick<InstancePlane, 'omittedAliases' | 'place'>
  readonly shortfalls: Pick<Shortfalls, 'of'>
  readonly limits: Pick<Limits, 'accounts' | 'sharesOf'>
  readonly consul: Pick<ConsulModel, 'deserted'>
  readonly clock: Clock
}

/** How many cases each check names. It only counts the rest. */
const NAMED_MAX = 5
const SHARE_FILLS_AT = 0.9
/** Netflix's client sends an alias of this form by default, and no client looks it up. */
const HOST_AND_PORT = /:\d+$/

/** Returns only the checks that have found something. */
export async function findInPrograms(parts: ProgramParts): Promise<Findings> {
  const found: (readonly [CheckName, string[]])[] = [
    ['refusals', refusalRisks(parts)],
    ['aliases', await aliasRisks(parts)],
    ['shares', shareRisks(parts)],
    ['dns', [...hostNameRisks(parts), ...cutAnswerRisks(parts)]],
    ['consul', await consulRisks(parts)],
    ['lodastack', lodastackRisks(parts)],
    ['mirrors', mirrorRisks(ownMirrors(parts), parts.clock.wallMs())],
    ['agents', await agentRisks(parts)],
  ]
  return Object.fromEntries(
    found.flatMap(([check, risks]) => (risks.length > 0 ? [[check, shortened(check, risks)]] : [])),
  )
}

function shortened(check: CheckName, risks: readonly string[]): readonly string[] {
  const more = risks.length - NAMED_MAX
  if (more <= 1) return risks
  return [...risks.slice(0, NAMED_MAX), `The check "${check}" finds ${more} more such cases.`]
}

function refusalRisks({ shortfalls }: ProgramParts): string[] {
  return shortfalls
    .of('refused')
    .filter(({ count, forMs }) => count >= PROGRAM_RETRIES.count && forMs >= PROGRAM_RETRIES.forMs)
    .map(({ count, address, message }) => {
      const from = address === undefined ? '' : `, last from ${address}`
      return `A write was refused ${count} times${from}: ${message}`
    })
}

async function aliasRisks({ instances, clock }: ProgramParts): Promise<string[]> {
  const slices = new Slices(clock)
  const risks = new Set<string>()
  for (const { service, alias } of instances.omittedAliases()) {
    if (!HOST_AND_PORT.test(alias)) {
      risks.add(
        `Clients do not find "${service}" under its vipAddress "${alias}", which its principal may not write; allow that in the access file and restart the application, or change its vipAddress.`,
      )
    }
    if (slices.isOver()) await slices.pause()
  }
  return [...risks]
}

function shareRisks({ limits }: ProgramParts): string[] {
  return [...limits.accounts]
    .flatMap(({ principal }) => limits.sharesOf(principal))
    .filter(({ used = 0, max }) => used >= max * SHARE_FILLS_AT)
    .map(
      ({ principal, limit, used = 0, max }) =>
        `The principal "${principal}" uses ${used} of its share of ${max} ${limit}, beyond which it is refused; remove what it no longer needs, or raise the limit of the nodes.`,
    )
}

function hostNameRisks({ shortfalls }: ProgramParts): string[] {
  return shortfalls
    .of('mixed')
    .map(
      ({ name }) =>
        `The A and AAAA records of ${JSON.stringify(name)} omit the instances with a host name, since another instance has an IP address; register all with IP addresses or all with host names, or let the clients ask for SRV records.`,
    )
}

function cutAnswerRisks({ shortfalls }: ProgramParts): string[] {
  return shortfalls
    .of('cut')
    .map(
      ({ name, records }) =>
        `DNS answers for ${JSON.stringify(name)} have only some of its ${records} records, and a different subset each time; raise --dns-answers if a load balancer reads this name.`,
    )
}

async function consulRisks({ consul }: ProgramParts): Promise<string[]> {
  return (await consul.deserted()).map(
    ({ node, id }) =>
      `The services on Consul's node ${JSON.stringify(node)} are down although their checks pass, since the agent of its machine is gone; start the agent, or run "rollcall cancel ${CONSUL_NODE_SERVICE} ${id}".`,
  )
}

function lodastackRisks({ shortfalls }: ProgramParts): string[] {
  return shortfalls
    .of('incomplete')
    .map(
      ({ type, ns, name, faults }) =>
        `lodastack's services do not receive the ${type} ${JSON.stringify(name)} of the namespace "${ns}", since ${faultsText(faults)}; complete or delete it.`,
    )
}

/** Returns the mirrors of this site. The nodes of other sites check their own mirrors. */
function ownMirrors({ instances }: ProgramParts): ShownInstance[] {
  return [...instances.snapshot({ env: instances.place.env, service: MIRROR_SERVICE }).own]
}
