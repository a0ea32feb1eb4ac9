/**
 * Reads the service in a request body. The module does no I/O.
 *
 * @module
 */

import { invalidArgument, PORT_MAX } from '@rollcall/protocol'
import type { Registration, ServiceFacts, WantedCheck } from '../../../consul/index.ts'
import { nameIn } from '../../shared/requests/foreign-names.ts'
import { unsupported } from '../answers.ts'
import { checkIn, isEmpty, textIn } from './check-body.ts'
import type { BodyFields } from '../fields.ts'

export interface WantedService {
  /** The stored name. */
  readonly service: string
  readonly kept: Pick<
    Registration,
    'id' | 'address' | 'port' | 'tagged' | 'warningWeight' | 'tagOverride'
  >
  readonly facts: ServiceFacts
}

const ID_MAX_LENGTH = 256

/**
 * Reads a service. `nameField` is `Name` in the agent API and `Service` in the catalog API. Throws
 * `invalid_argument`.
 */
export function serviceIn(fields: BodyFields, nameField: 'Name' | 'Service'): WantedService {
  refuseLacking(fields)
  const name = textIn(fields, nameField)
  if (name === undefined) throw invalidArgument(`Missing service name; set ${nameField}.`)
  const service = nameIn('The service name', name)
  const id = textIn(fields, 'ID') ?? name
  if (id.length > ID_MAX_LENGTH || /\p{Cs}/u.test(id)) {
    throw invalidArgument(`ID must be a text of at most ${ID_MAX_LENGTH} characters.`)
  }
  const address = textIn(fields, 'Address')
  if (address !== undefined && ['0.0.0.0', '::', '[::]'].includes(address)) {
    throw invalidArgument('Invalid service address; omit Address, or give one that clients reach.')
  }
  const port = fields.integer('Port') ?? 0
  if (port < 0 || port > PORT_MAX) throw invalidArgument(`Port must be from 0 to ${PORT_MAX}.`)
  const { weight, warningWeight } = weightsIn(fields.object('Weights'))
  const tagged = taggedIn(fields)
  const kept = {
    id,
    ...(address !== undefined && { address }),
    ...(port > 0 && { port }),
    ...(tagged && { tagged }),
    ...(warningWeight !== 1 && { warningWeight }),
    ...(fields.flag('EnableTagOverride') === true && { tagOverride: true }),
  }
  const tags = fields.texts('Tags')?.filter((tag) => tag !== '') ?? []
  return { service, kept, facts: { tags, metadata: fields.textMap('Meta') ?? {}, weight } }
}

/**
 * Reads `Check` and `Checks` of `agent/service/register`. If there are several checks, their
 * default ids are numbered from 1.
 */
export function checksIn(fields: BodyFields, serviceId: string): WantedCheck[] {
  const single = fields.object('Check')
  const given = [...(single ? [single] : []), ...(fields.objects('Checks') ?? [])]
  const checks = given.map((check) => checkIn(check, '')).filter((check) => check !== undefined)
  return checks.map(({ kept, called, reported }, at) => {
    const numbered = `service:${serviceId}${checks.length > 1 ? `:${at + 1}` : ''}`
    const key = kept.id === '' ? numbered : kept.id
    return {
      kept: { ...kept, id: key },
      called: called && { ...called, key },
      reported: reported && { ...reported, key },
    }
  })
}

export function refuseNamespaces(fields: BodyFields): void {
  for (const name of ['Namespace', 'Partition']) {
    if (['', 'default'].includes(fields.text(name) ?? '')) continue
    throw unsupported("Consul's namespaces and partitions", `omit ${name}`)
  }
}

function refuseLacking(fields: BodyFields): void {
  // An empty `SidecarService` asks for a proxy with the default settings.
  const hasSidecar = fields.object('Connect')?.raw('SidecarService') !== undefined
  for (const name of ['Kind', 'Proxy', 'Connect']) {
    if (isEmpty(fields.raw(name)) && !(hasSidecar && name === 'Connect')) continue
    throw unsupported("Consul's service mesh", `omit ${name}`)
  }
  for (const name of ['SocketPath', 'Locality', 'Ports', 'PeerName']) {
    if (!isEmpty(fields.raw(name))) throw unsupported(`${name} of a service`, 'omit it')
  }
  refuseNamespaces(fields)
}

/** The Go client sends two zeros for weights that are not set. */
function weightsIn(weights: BodyFields | undefined): { weight: number; warningWeight: number } {
  const weight = weights?.integer('Passing')
  const warningWeight = weights?.integer('Warning')
  if (weight === undefined ? !warningWeight : weight === 0 && warningWeight === 0) {
    return { weight: 1, warningWeight: 1 }
  }
  const both = { weight: weight ?? 0, warningWeight: warningWeight ?? 0 }
  if (both.weight >= 1 && both.warningWeight >= 0) return both
  throw invalidArgument('Invalid Weights: Passing must be greater than 0, and Warning at least 0.')
}

function taggedIn(fields: BodyFields): Registration['tagged'] {
  const addresses = fields.object('TaggedAddresses')
  if (!addresses || addresses.isEmpty) return undefined
  const pairs = Object.keys(fields.raw('TaggedAddresses') as object).map((name) => {
    const one = addresses.object(name)
    return [name, { Address: one?.text('Address') ?? '', Port: one?.integer('Port') ?? 0 }] as const
  })
  return Object.fromEntries(pairs)
}
