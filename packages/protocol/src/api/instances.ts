import { Type } from 'typebox'
import { FoundInstances } from '../cluster/overview.ts'
import { LIMITS } from '../limits.ts'
import { Optional } from '../schemas.ts'
import {
  HeartbeatItem,
  HeartbeatsAnswer,
  HeartbeatsBody,
  RegistrationsAnswer,
  RegistrationsBody,
} from '../services/batches.ts'
import { Instance, Name, PatchBody, RegisterBody, Session } from '../services/instance.ts'
import {
  DrainedMachines,
  MachineCounts,
  MachineDrain,
  MachineName,
  MachineView,
} from '../services/machine.ts'
import { switchFor } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { service: Name, id: Name }
const path = { service: 'web', id: 'web-1' }

const PLACE = {
  env: Type.Optional(Name),
  zone: Optional.Like(Name, 'Required only if the instance is registered in several zones.'),
}
const session = Type.Optional(Session)
const sought = (maxLength: number, description: string) =>
  Optional.String({ minLength: 1, maxLength, description })
const MACHINE = {
  host: Type.String({
    minLength: 1,
    maxLength: LIMITS.hostnameMaxLength,
    description: 'The hostname of the machine in any spelling, or one of its IP addresses.',
  }),
}
const writable = switchFor('only the instances of the services that you may write')
const ON_MACHINE = { query: 'host=10.0.0.7' }

export const INSTANCE_ROUTES = {
  'PUT /services/{service}/instances/{id}': {
    id: 'registerInstance',
    summary: 'Register an instance, or update its registration',
    description: `Repeating the request renews the instance. 201 means that the instance is new.
If the instance exists as a persistent instance, a registration without \`persistent\` returns \`already_exists\`. So does an agent's registration of a program that has its own registration. Only a persistent registration returns \`catalog_not_shared\` and \`unavailable\`.`,
    needs: 'write services',
    params,
    query: PLACE,
    body: RegisterBody,
    answers: { 200: Instance, 201: Instance },
    errors: ['superseded', 'ambiguous_zone', 'already_exists', 'catalog_not_shared', 'unavailable'],
    example: { path, body: { addresses: ['http://10.0.0.5:8080'], tags: ['blue'] } },
  },
  'PUT /instances': {
    id: 'registerInstances',
    summary: 'Register up to 1,000 instances at once',
    description: `The body has up to 1 MiB.
A refused item does not affect the others. Its \`problem\` is the error that a single registration would return: \`superseded\`, \`already_exists\`, \`ambiguous_zone\`, \`limit_exceeded\`, \`forbidden\`, or \`invalid_argument\` for a \`session\` that is too far ahead of the node's clock. If the body does not match the schema, or if the caller may not write one of the services, the node rejects the request and registers nothing.`,
    needs: 'write services',
    query: { full: switchFor('each result also has the `instance`') },
    body: RegistrationsBody,
    answers: { 200: RegistrationsAnswer },
    example: {
      body: { instances: [{ service: 'mail', id: 'mail-1', addresses: ['smtp://10.0.0.7:25'] }] },
    },
  },
  'POST /services/{service}/instances/{id}/heartbeat': {
    id: 'renewInstance',
    summary: 'Renew an instance for another ttl',
    description: `The header \`X-Rollcall-Home\` of the answer names the home of the instance, which is the node that tracks its deadline.
After \`instance_not_found\`, register again; the node returns this code even if the request also has other errors. After \`superseded\`, stop renewing.`,
    needs: 'write services',
    params,
    query: { ...PLACE, session, content: HeartbeatItem.properties.content },
    answers: { 204: null },
    errors: ['instance_not_found', 'superseded', 'ambiguous_zone'],
    example: { path },
  },
  'POST /heartbeats': {
    id: 'renewInstances',
    summary: 'Renew up to 10,000 instances at once',
    description:
      'The body has up to 4 MiB. If one item is invalid or ambiguous, the node rejects the request and renews nothing.',
    needs: 'write services',
    query: { homes: switchFor('also return the home node of each instance') },
    body: HeartbeatsBody,
    answers: { 200: HeartbeatsAnswer },
    errors: ['ambiguous_zone'],
    example: { body: { instances: [path] } },
  },
  'GET /services/{service}/instances/{id}': {
    id: 'getInstance',
    summary: 'One instance',
    needs: 'read services',
    params,
    query: PLACE,
    answers: { 200: Instance },
    errors: ['instance_not_found', 'ambiguous_zone'],
    example: { path },
  },
  'GET /instances': {
    id: 'findInstances',
    summary: 'Up to 20 instances of any service and env, or the instances of one machine',
    needs: 'read services',
    query: {
      q: sought(512, 'A part of an id, a hostname or an address, in any letter case.'),
      hostname: sought(
        LIMITS.hostnameMaxLength,
        'Instead of `q`: a whole hostname, in any letter case. Finds up to 1,000 instances.',
      ),
    },
    answers: { 200: FoundInstances },
    example: { query: 'q=10.0.0' },
  },
  'GET /services/{service}/instances/{id}/machine': {
    id: 'getMachineOfInstance',
    summary: 'The machine on which an instance runs',
    needs: 'read services',
    params,
    query: PLACE,
    answers: { 200: MachineName },
    errors: ['instance_not_found', 'ambiguous_zone'],
    example: { path },
  },
  'GET /machine': {
    id: 'getMachine',
    summary: 'The instances that run on a machine, of any service and env',
    description:
      'An instance runs on a machine if it has the hostname of the machine, or an IP address that only this machine has. An unknown machine has no instances.',
    needs: 'read services',
    query: MACHINE,
    answers: { 200: MachineView },
    example: ON_MACHINE,
  },
  'GET /machine/counts': {
    id: 'countMachineInstances',
    summary: 'For each machine, how many instances run on it and how many of them are up',
    description:
      'The answer has the machines that the inventory or an agent knows, and that have at least one instance. Uncertain instances are not counted. The node reads all instances for each request.',
    needs: 'read services',
    answers: { 200: MachineCounts },
  },
  'GET /machine/drains': {
    id: 'listDrainedMachines',
    summary: 'The drained machines, with who has drained them, since when and why',
    description:
      'A machine is listed while it has a hold, or an instance has its drain. The node reads all instances for each request.',
    needs: 'read services',
    answers: { 200: DrainedMachines },
  },
  'POST /machine/drain': {
    id: 'drainMachine',
    summary: 'Drain all instances that run on a machine',
    description:
      'The request is safe to repeat. An instance that cannot be drained does not affect the others, so check `gaps`, `counts.failed` and `counts.uncertain` before you stop the machine. An unknown machine returns `instance_not_found`.',
    needs: 'write services',
    query: {
      ...MACHINE,
      holdMs: Optional.Integer({
        minimum: 1_000,
        maximum: LIMITS.holdMaxMs,
        description:
          'For this time, or until the undo, each instance that registers on the machine is drained, if you may write its service.',
      }),
      reason: sought(
        LIMITS.statusReasonMaxLength,
        'Why the machine is drained. You have one hold for each reason.',
      ),
      writable,
    },
    answers: { 200: MachineDrain },
    errors: ['instance_not_found'],
    example: ON_MACHINE,
  },
  'POST /machine/undrain': {
    id: 'undrainMachine',
    summary: 'Undo the drain of a machine',
    description:
      'It ends your holds, and also covers instances that have stopped and have not registered again yet. An instance that was drained separately stays drained.',
    needs: 'write services',
    query: {
      ...MACHINE,
      writable,
      reason: Optional.String({
        maxLength: LIMITS.statusReasonMaxLength,
        description:
          'Ends only the hold with this reason. An empty text means the hold without a reason.',
      }),
      allHolds: switchFor('also end the holds of principals whose services you may all write'),
    },
    answers: { 200: MachineDrain },
    errors: ['instance_not_found'],
    example: ON_MACHINE,
  },
  'PATCH /services/{service}/instances/{id}': {
    id: 'overrideInstance',
    summary: "Override an instance's status, metadata or weight as an operator",
    description: `The body is a merge patch (RFC 7396). \`null\` for \`statusOverride\` removes the override. \`null\` for a metadata key deletes that pair, and \`null\` for \`metadata\` deletes all pairs. \`null\` for \`weight\` sets the weight to 1.
\`statusOverride\` replaces the status that the client reports, and stays when the client registers again. Changes of the metadata and the weight last as long as the client's process runs.`,
    needs: 'write services',
    params,
    query: PLACE,
    body: PatchBody,
    answers: { 200: Instance },
    errors: ['instance_not_found', 'ambiguous_zone'],
    example: { path, body: { statusOverride: 'out_of_service' } },
  },
  'DELETE /services/{service}/instances/{id}': {
    id: 'cancelInstance',
    summary: 'Cancel an instance',
    description: `Deregisters the instance. The instance disappears immediately, until its client registers again. With a \`session\`, the request cancels only the registration of that process or of an earlier process, so a delayed request from an old process returns 204 and changes nothing.
To cancel a persistent instance, omit \`session\`. This needs the catalog.`,
    needs: 'write services',
    params,
    query: { ...PLACE, session },
    answers: { 204: null },
    errors: ['instance_not_found', 'ambiguous_zone'],
    example: { path },
  },
} satisfies Routes
