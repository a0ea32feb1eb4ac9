/**
 * `rollcall explain`: shows why a service or an instance is listed or missing, and why a service was
 * short of instances earlier.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  EVENT_WORDS,
  invalidArgument,
  present,
  shownName,
  storedName,
  withShownNames,
  type Explanation,
  type ServiceTimeline,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext, Io } from '../../context.ts'
import { sectionLines, timeText } from '../../io/output.ts'
import { localTime, parseTime, withLocalTimes } from '../../options/times.ts'
import { checkLines } from './check-lines.ts'

interface ExplainFlags extends ClientFlags {
  readonly at?: string
  readonly since?: string
}

export function addExplain(program: Command, context: CommandContext): void {
  const command = program
    .command('explain')
    .description('explain why a service or an instance is listed or missing')
    .argument('<service>', '', storedName)
    .argument('[id]', '', storedName)
    .option(
      '--at <TIME>',
      'explain why the service had too few instances at this time, such as 14:03',
    )
    .option(
      '--since <TIME>',
      'explain the largest loss of instances since this time, such as 2h (ago)',
    )
  withClientOptions(command).action(
    async (service: string, id: string | undefined, flags: ExplainFlags) => {
      const times = timesOf(flags)
      if (times && id !== undefined) {
        throw invalidArgument('--at and --since explain a whole service; omit the id.')
      }
      if (times && flags.zone !== undefined) {
        context.warn('--zone has no effect with --at or --since, which explain all zones together.')
      }
      await using connection = await connect(flags, context)
      const { client, print } = connection
      const answer = times
        ? await client.timeline(service, times)
        : await client.explain({ service, ...present({ id }) })
      print(answer, () =>
        'verdict' in answer ? verdictLines(answer, context.io) : timelineOf(answer, context.io),
      )
    },
  )
}

function timesOf({ at, since }: ExplainFlags): { at?: number; since?: number } | undefined {
  const nowMs = systemClock.wallMs()
  if (at !== undefined && since !== undefined) {
    throw invalidArgument('Use either --at or --since, not both.')
  }
  if (at !== undefined) return { at: parseTime(at, '--at', nowMs) }
  return since === undefined ? undefined : { since: parseTime(since, '--since', nowMs) }
}

function timelineOf({ sentences, events, eventCount, node }: ServiceTimeline, io: Io): string[] {
  const rows = events.map(({ at, id, event, status = '-', upCount, detail = '' }) => {
    return [
      localTime(at),
      shownName(id),
      EVENT_WORDS[event],
      status,
      String(upCount),
      withLocalTimes(detail),
    ]
  })
  const omitted = eventCount - events.length
  const more = `${omitted} more ${omitted === 1 ? 'event is' : 'events are'}`
  return [
    ...sentences.map(withLocalTimes).map(withShownNames),
    `Answered by node ${node}.`,
    ...sectionLines(['AT', 'ID', 'EVENT', 'STATUS', 'UP', 'DETAIL'], rows, io),
    ...(omitted > 0 ? ['', `${more} further from that time.`] : []),
  ]
}

function labelOf(verdict: Explanation['verdict'], isOverdue: boolean): string {
  if (verdict === 'held_by_status') return 'not up'
  return isOverdue ? 'overdue' : verdict
}

function verdictLines(
  { verdict, sentence, elsewhere, similar = [], history, node, instance, overdue }: Explanation,
  io: Io,
): string[] {
  const places = elsewhere.map(({ env, zone, id }) => [env, zone, id].map(shownName))
  const names = similar.map(({ env, zone = '', service, id = '' }) =>
    [env, zone, service, id].map(shownName),
  )
  const events = history.map(({ at, event, node: on, detail = '' }) => {
    return [timeText(at), EVENT_WORDS[event], on, detail]
  })
  return [
    `${labelOf(verdict, overdue !== undefined)}: ${withShownNames(sentence)}`,
    `Answered by node ${node}.`,
    ...checkLines(instance ? [instance] : [], io),
    ...sectionLines(['ELSEWHERE IN', 'ZONE', 'ID'], places, io),
    ...sectionLines(['SIMILAR IN', 'ZONE', 'SERVICE', 'ID'], names, io),
    ...sectionLines(['AT', 'EVENT', 'NODE', 'DETAIL'], events, io),
  ]
}
