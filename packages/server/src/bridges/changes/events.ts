/**
 * Says what a change in one of the planes means to an operator. Pure.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import {
  DISCOVERY_SERVICE,
  isAgentListener,
  isReserved,
  MACHINE_SERVICE,
  MAINTENANCE_KEY,
  NODE_MAINTENANCE_KEY,
  signerOf,
  type ChangeRow,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { AppliedDrain, AppliedWrite } from '../../catalog/index.ts'
import {
  exactWeightOf,
  hostKey,
  isPatched,
  isProcessStart,
  reasonsOf,
  reportedAddresses,
  statusOverride,
  withoutBridges,
  type InstanceRecord,
  type Transition,
  type Versions,
} from '../../instances/index.ts'
import { namedHosts } from '../machines/identity/runs-on.ts'
import { LEAD_OF_DRAIN, LEAD_OF_UNDRAIN, leadOfEffect, leadOfSilence } from './leads.ts'
import type { ChangeRecord } from './record.ts'

/** One step of an action, such as the registration of one instance in a deployment. */
export interface ChangeEvent extends Omit<
  ChangeRecord,
  'id' | 'at' | 'firstAt' | 'count' | 'hosts'
> {
  readonly instance?: string
  /** Whether the node has just learned of the instance, so that no record has counted it. */
  readonly isFirst?: boolean
  /** Whether the instance has gone from `starting` to `up`. */
  readonly isStart?: boolean
  /** Whether an arrival makes up for a departure of the same version. */
  readonly isReturn?: boolean
  /** Tells the drains of different machines apart. */
  readonly drain?: string | undefined
  /** The `hostKey`s of the machine or the instance. */
  readonly place?: readonly string[]
  /** How many instances of the service were up before. */
  readonly upBefore?: number
  /** The versions of the service afterwards. */
  readonly versions?: Versions | undefined
}

type Signer = Pick<ChangeRow, 'principal' | 'subject' | 'user'>
type Meaning = Pick<
  ChangeEvent,
  'action' | 'detail' | 'version' | 'earlierVersion' | 'drain' | 'isStart'
> &
  Signer

const DETAIL_MAX = 200
const OF_DEPLOYMENTS = new Set(['deployed', 'registered', 'restarted', 'deregistered'])
const OF_AGENTS = new Set(['registered', 'deregistered', 'silent', 'unreachable', 'returned'])
const PATCHED_BY = /^by principal "([^"]+)"(?: \((?:subject (".*?"))?(?:, )?(?:user (".*"))?\))?/

export function eventsOfInstance(transition: Transition): ChangeEvent[] {
  const { env, service, id, before, after, total, up, versions } = transition
  const isAgent = service === MACHINE_SERVICE
  if (isReserved(env) || (isReserved(service) && !isAgent && service !== DISCOVERY_SERVICE))
    return []
  const meanings = meaningsOf(transition)
  if (meanings.length === 0) return []
  const content = after.record.content ?? before.record.content
  if (isAgent) {
    const place = [hostKey(id), ...withoutBridges(reportedAddresses(content?.metadata ?? {}))]
    return meanings
      .filter(({ action }) => OF_AGENTS.has(action))
      .map(({ action, detail }) => ({
        kind: 'machine',
        name: id,
        place,
        action,
        ...(detail && { detail }),
        ...(action === 'silent' && leadOfSilence(transition)),
      }))
  }
  const place = placeOf(content)
  return meanings.map((meaning) => ({
    kind: OF_DEPLOYMENTS.has(meaning.action) ? 'deployment' : 'instance',
    env,
    name: service,
    instance: id,
    isFirst: !before.record.life,
    place: meaning.action === 'moved' ? [...place, ...placeOf(before.record.content)] : place,
    total,
    up,
    upBefore: up - Number(after.status === 'up') + Number(before.status === 'up'),
    versions,
    ...meaning,
    ...leadOfEffect(meaning.action, transition),
  }))
}

function placeOf(content: InstanceRecord['content']): string[] {
  return content ? namedHosts(content).map(hostKey) : []
}

export function eventsOfWrite(write: AppliedWrite, atMs: number): ChangeEvent[] {
  if (write.kind === 'drain') return eventsOfDrain(write, atMs)
  const { principal, bearer, ...rest } = write
  return [{ ...rest, ...(principal !== undefined && { principal, ...bearer }) }]
}

function eventsOfDrain({ before, after, total }: AppliedDrain, atMs: number): ChangeEvent[] {
  const drain = after ?? before
  if (!drain) return []
  const machine = {
    kind: 'machine',
    name: drain.name,
    place: [drain.machine, ...drain.addresses],
  } as const
  if (total === 0) return [{ ...machine, action: 'undrained', ...LEAD_OF_UNDRAIN }]
  if (!after) return [{ ...machine, action: 'undrained', total, ...detailOf(drain.reason) }]
  const { reason, holdUntilMs, signature } = after
  // The node also rewrites a drain by itself, for example when its hold expires.
  const isRenewed = holdUntilMs !== undefined && holdUntilMs !== before?.holdUntilMs
  if (before && !isRenewed && reason === before.reason) return []
  const startMs = before ? atMs : after.sinceMs
  const hold = holdUntilMs !== undefined && {
    holdMs: Math.max(0, Math.round(holdUntilMs - startMs)),
  }
  const details = { ...hold, ...detailOf(reason), ...signedBy(signature) }
  return [{ ...machine, action: 'drained', ...details, ...LEAD_OF_DRAIN }]
}

function meaningsOf(transition: Transition): Meaning[] {
  const { before, after, note } = transition
  const version = after.record.content?.version ?? ''
  const earlierVersion = before.record.content?.version ?? ''
  if (after.status === undefined) return before.status === undefined ? [] : departureOf(transition)
  if (before.status === undefined) {
    const isBack = note?.event === 'shown' || note?.event === 'refuted'
    const arrival: Meaning = isBack ? { action: 'returned' } : { action: 'registered', version }
    return after.status === 'down' ? [arrival, ...statusOf(transition)] : [arrival]
  }
  const meanings = statusOf(transition)
  const isHeld = after.heldMs > 0
  if (isHeld !== before.heldMs > 0)
    meanings.push(isHeld ? silenceOf(note?.detail) : { action: 'returned' })
  if (version !== earlierVersion && version !== '' && earlierVersion !== '')
    return [{ action: 'deployed', version, earlierVersion }, ...meanings]
  if (isNewProcess(transition) && !isSameListener(transition))
    meanings.unshift({ action: 'restarted' })
  return [...meanings, ...moveOf(transition), ...editOf(transition)]
}

function departureOf({ before, after, note }: Transition): Meaning[] {
  const { life } = after.record
  if (life?.cancelled === true) {
    const version = before.record.content?.version ?? ''
    return [{ action: 'deregistered', version, ...signedBy(life.principal) }]
  }
  return [silenceOf(life?.evicted === true ? undefined : (note?.detail ?? ''))]
}

/** A node gives a reason if it cannot tell whether an instance still sends heartbeats. */
function silenceOf(reason: string | undefined): Meaning {
  return reason === undefined
    ? { action: 'silent' }
    : { action: 'unreachable', ...detailOf(reason) }
}

function statusOf(transition: Transition): Meaning[] {
  const { before, after } = transition
  const { record, status } = after
  if (status === before.status) return []
  const override = statusOverride(record)
  const earlierOverride = statusOverride(before.record)
  const signer = override === earlierOverride ? {} : signedBy(record.override?.principal)
  if (override === 'out_of_service')
    return [{ action: 'drained', drain: reasonsOf(record).drain?.machine, ...signer }]
  if (earlierOverride === 'out_of_service' && before.status !== undefined)
    return [{ action: 'undrained', drain: reasonsOf(before.record).drain?.machine, ...signer }]
  if (status === 'up' && before.status === 'starting')
    return [{ action: 'recovered', isStart: true, version: record.content?.version ?? '' }]
  if (status === 'up') return [{ action: 'recovered', ...signer }]
  // A new process normally begins as `starting`, so that is no event.
  if (status === 'starting' && isNewProcess(transition)) return []
  const reason = override === undefined ? record.content?.statusReason : 'set by an operator'
  const text = `${status?.replaceAll('_', ' ')}${reason ? `: ${reason}` : ''}`
  return [{ action: 'failed', ...detailOf(text), ...signer }]
}

/**
 * A new lifetime proves a restart only if the client has sent the start time of its process, or if
 * the instance is a registry node. Other instances also get a new lifetime from a restore, a new
 * connection, or a node that has lost its data.
 */
function isNewProcess({ service, before, after }: Transition): boolean {
  const [was, now] = [before.record.life?.lifetime, after.record.life?.lifetime]
  if (!now || now.at === was?.at) return false
  return isProcessStart(now) || service === DISCOVERY_SERVICE
}

/** A restarted agent registers the same processes again. */
function isSameListener({ before, after }: Transition): boolean {
  const [was, now] = [before.record.content, after.record.content]
  return !!now && isAgentListener(now) && was?.metadata['pid'] === now.metadata['pid']
}

function moveOf({ before, after }: Transition): Meaning[] {
  const [was, now] = [before.record.content, after.record.content]
  const isSame =
    was?.hostname === now?.hostname && isDeepStrictEqual(was?.addresses, now?.addresses)
  return isSame ? [] : [{ action: 'moved' }]
}

function editOf({ service, before, after, note }: Transition): Meaning[] {
  const [was, now] = [before.record.content, after.record.content]
  if (!was || !now || was === now) return []
  const weight = exactWeightOf(now)
  const signer = patchedBy(note?.detail)
  const isWeighted = weight !== exactWeightOf(was)
  // Nodes and agents keep facts about processes in the metadata.
  const isObserved = service === DISCOVERY_SERVICE || (isAgentListener(now) && !isPatched(now))
  const isEdited = !isObserved && !isDeepStrictEqual(labelsOf(was), labelsOf(now))
  return [
    ...(isWeighted ? [{ action: 'weighted', detail: String(weight), ...signer } as const] : []),
    ...(isEdited ? [{ action: 'edited', ...signer } as const] : []),
  ]
}

/** Returns the tags and the metadata, without the reasons of a maintenance, which has its own row. */
function labelsOf({ tags, metadata }: NonNullable<InstanceRecord['content']>): unknown {
  return [tags, { ...metadata, [MAINTENANCE_KEY]: '', [NODE_MAINTENANCE_KEY]: '' }]
}

/** The record of an instance does not store who has patched it, so only the note has the name. */
function patchedBy(detail: string = ''): Signer {
  const [, principal, ...quoted] = PATCHED_BY.exec(detail) ?? []
  const [subject, user] = quoted.map((text) => text && tryJson(text))
  return {
    ...(principal !== undefined && { principal }),
    ...(typeof subject === 'string' && { subject }),
    ...(typeof user === 'string' && { user }),
  }
}

function signedBy(signature: string | undefined): Signer {
  return signature === undefined ? {} : signerOf(signature)
}

function detailOf(text: string | undefined): Pick<ChangeEvent, 'detail'> {
  if (!text) return {}
  return { detail: text.length > DETAIL_MAX ? `${text.slice(0, DETAIL_MAX)}…` : text }
}
