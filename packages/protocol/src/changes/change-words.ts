/**
 * The sentence of a row, which the command and the dashboard share. This module has no schemas.
 *
 * @module
 */

import { signerText } from '../access/signer.ts'
import { originalName } from '../escaped-names.ts'
import { authorText, changeText } from '../resources/change-text.ts'
import { countText } from '../text/words.ts'
import type { ChangeAction } from './change-kinds.ts'
import type { ChangeEffect, ChangeRow } from './change.ts'

const LOSSES: readonly ChangeAction[] = ['silent', 'unreachable', 'failed']
const EFFECTS_MAX = 3

/** Whether a row reports a failure, as opposed to something that a person or a program has done. */
export function isFailure({ action }: Pick<ChangeRow, 'action'>): boolean {
  return LOSSES.includes(action)
}

/** Whether a row took so long that its start is worth showing. */
export function hasDuration({ at, firstAt }: Pick<ChangeRow, 'at' | 'firstAt'>): boolean {
  return at - firstAt >= 1_000
}

/** Returns what a row is about, such as `orders`, `config/*` or `12 machines`. */
export function changeSubject({ kind, name, names }: ChangeRow): string {
  if (names !== undefined) return kind === 'machine' ? countText(names, 'machine') : `${name}*`
  return kind === 'key' || kind === 'lease' || kind === 'resource' ? name : originalName(name)
}

/** Returns ` in ENV` for a service outside the default env. */
export function envSuffix(env: string | undefined, defaultEnv: string | undefined): string {
  return env === undefined || env === (defaultEnv ?? env) ? '' : ` in ${originalName(env)}`
}

/** Returns the words after the subject, such as `drained by bob for 4 h: kernel update`. */
export function changeSentence(row: ChangeRow, defaultEnv?: string): string {
  const { kind, resources, repeats } = row
  const times = repeats === undefined ? '' : `; ${repeats} times`
  if (resources) return `${authorText(resources)} ${changeText(resources)}${times}`
  const signer = signerText(row)
  const by = signer === undefined ? '' : ` by ${signer}`
  if (kind === 'machine') {
    const isRepeated = row.count > 1 && row.names === undefined
    const often = isRepeated ? [`${row.count} times`] : []
    return [machineText(row, by), ...often, ...effectTexts(row, defaultEnv)].join('; ')
  }
  if (kind !== 'deployment' && kind !== 'instance') return writeText(row, by)
  return serviceText(row, by) + times + outageText(row)
}

function outageText(row: ChangeRow): string {
  const { action, up, outages, hadOutage = false, endedOutage = false } = row
  const isArrival = action === 'registered' || action === 'deployed'
  const several = outages === undefined ? '' : `; ${outages} outages`
  if (up === 0 && (hadOutage || isArrival)) return `${several}; no instance is up`
  if (hadOutage) return several || '; no instance was up for a time'
  return endedOutage ? '; this ended an outage' : ''
}

function writeText({ kind, action, count, names, detail }: ChangeRow, by: string): string {
  if (names !== undefined) return `${countText(names, 'key')} ${action}${by}`
  const what = kind === 'sentinel' ? `Sentinel's ${detail} rules ` : ''
  if (count === 1) return `${what}${action}${by}`
  return `${what}written ${count} times${by}${action === 'deleted' ? ', and now deleted' : ''}`
}

function machineText({ action, holdMs, detail, names, total = 0 }: ChangeRow, by: string): string {
  const its = names === undefined ? 'its' : 'their'
  if (action === 'drained')
    return `drained${by}${holdMs === undefined ? '' : ` for ${durationText(holdMs)}`}${after(detail)}`
  if (action === 'undrained' && total > 0)
    return `still drained, but one of ${total + 1} drains ended${by}${after(detail)}`
  if (action === 'undrained') return `no longer drained${by && `; ended${by}`}`
  if (action === 'silent') return `stopped ${its} heartbeats`
  if (action === 'returned') return `resumed ${its} heartbeats`
  if (action === 'unreachable') return `out of this node's reach${after(detail)}`
  return `agent ${action}`
}

function effectTexts(row: ChangeRow, defaultEnv: string | undefined): string[] {
  const effects = (row.effects ?? []).toSorted((left, right) => left.up - right.up)
  const textOf = ({ env, service, count, up, at }: ChangeEffect): string => {
    const name = originalName(service) + envSuffix(env, defaultEnv)
    if (row.action === 'undrained')
      return `${countText(count, 'instance')} of ${name} undrained${up === 0 ? ', but none was up' : ''}`
    if (up > 0 && count > 1) return `${name} lost ${count} instances`
    return `${name} lost ${up === 0 ? 'its last' : 1} instance${offsetText(row, at)}`
  }
  const more = effects.length - EFFECTS_MAX
  const rest = more > 0 ? [`${countText(more, 'more service')} affected`] : []
  return [...effects.slice(0, EFFECTS_MAX).map(textOf), ...rest]
}

/** An agent and its machine's instances expire at different times, so a single loss has its own time. */
function offsetText({ at }: ChangeRow, effectAt: number): string {
  const seconds = Math.trunc((effectAt - at) / 1_000)
  return seconds === 0 ? '' : ` ${Math.abs(seconds)} s ${seconds < 0 ? 'earlier' : 'later'}`
}

function serviceText(row: ChangeRow, by: string): string {
  const { action, count, replaced, version, detail, ids = [] } = row
  if (action === 'deployed') return deploymentText(row)
  const which = count === 1 && ids[0] ? originalName(ids[0]) : countText(count, 'instance')
  const its = count === 1 ? 'its' : 'their'
  const others = replaced
    ? `; ${countText(replaced, 'deregistration')} of another version meanwhile`
    : ''
  const texts: Partial<Record<ChangeAction, string>> = {
    registered: `${which} registered${version ? ` with version ${version}` : ''}${others}`,
    restarted: `${which} restarted${by}${readyText(row)}`,
    silent: `${which} stopped ${its} heartbeats`,
    unreachable: `${which} out of this node's reach${after(detail)}`,
    returned: `${which} resumed ${its} heartbeats`,
    failed: `${which} ${detail?.startsWith('down') ? 'went' : 'changed to'} ${detail}`,
    recovered: `${which} up again`,
    undrained: `drain of ${which} ended${by}`,
    weighted: `weight of ${which} ${detail === undefined ? 'changed' : `set to ${detail}`}${by}`,
    edited: `metadata or tags of ${which} changed${by}`,
    moved: `address or hostname of ${which} changed`,
  }
  return texts[action] ?? `${which} ${action}${by}`
}

function deploymentText(row: ChangeRow): string {
  const { count, running, total = 0, removed = 0, version, earlierVersion } = row
  const share = running === undefined ? '' : `; ${running} of ${countText(total, 'instance')}`
  const shrunk = removed > count ? `; ${removed} old instances removed` : ''
  return `deployed ${version} in place of ${earlierVersion}${share}${shrunk}${readyText(row)}`
}

function readyText({ total = 0, up = 0 }: ChangeRow): string {
  return up > 0 && up < total ? `; ${up} up` : ''
}

function after(detail: string | undefined): string {
  return detail ? `: ${detail}` : ''
}

function durationText(ms: number): string {
  const minutes = Math.round(ms / 60_000)
  if (minutes === 0) return `${Math.round(ms / 1_000)} s`
  return minutes % 60 === 0 ? `${minutes / 60} h` : `${minutes} min`
}
