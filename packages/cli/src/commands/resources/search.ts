/**
 * `rollcall search`: finds resources by their properties.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { SearchQuery } from '@rollcall/client'
import {
  countText,
  invalidArgument,
  LIMITS,
  parseCondition,
  present,
  SEARCH_MODES,
  type SearchHit,
  type SearchMode,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { tableLines } from '../../io/output.ts'
import { collect } from '../../options/filters.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'
import { numberOption } from '../../options/numbers.ts'
import { contentText } from '../../options/properties.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly key?: string
  readonly where?: readonly string[]
  readonly type?: string
  readonly ns: string
  readonly mode: SearchMode
  readonly limit: number
}

const HEADINGS = ['TYPE', 'ID', 'NAMESPACE', 'MATCHED', 'PROPERTIES']

export function addSearch(program: Command, context: CommandContext): void {
  const command = program
    .command('search')
    .description('find resources by the values of their properties')
    .argument('[value]', 'what to look for; optional with --where')
    .option('--key <PROPERTY>', 'search only this property; use _id to search the id')
    .option(
      '--where <CONDITION>',
      'KEY=VALUE, KEY^=PREFIX, KEY*=PART or KEY~=REGEX; repeatable, and all must hold',
      collect,
    )
    .option('--type <TYPE>', 'only resources of this type')
    .option('--ns <PATH>', 'only in this namespace and below', '/')
    .addOption(
      new Option('--mode <MODE>', 'how to match the value; regex uses the RE2 syntax')
        .choices(SEARCH_MODES)
        .default('exact'),
    )
    .addOption(
      numberOption('--limit <COUNT>', 'the maximum number of results').default(LIMITS.pageMax),
    )
  withClientOptions(withFreshness(command)).action(
    async (value: string | undefined, flags: Flags) => {
      const { type, ns, limit } = flags
      const sought = soughtBy(value, flags)
      const query = { ...sought, ns: pathOf(ns), ...freshnessOf(flags), ...present({ type }) }
      await using connection = await connect(flags, context)
      const hits: SearchHit[] = []
      let isMore = false
      for await (const hit of connection.client.everyHit(query)) {
        isMore = hits.length === limit
        if (isMore) break
        hits.push(hit)
      }
      const { err } = context.io
      connection.print({ hits, more: isMore }, () =>
        tableLines(HEADINGS, hits.map(hitRow), context.io),
      )
      if (isMore && !connection.json)
        err(
          `There ${limit === 1 ? 'is' : 'are'} more than ${countText(limit, 'result')}; raise --limit to see them.`,
        )
    },
  )
}

function soughtBy(value: string | undefined, { key, mode, where = [] }: Flags): SearchQuery {
  const conditions = where.map(parseCondition)
  if (value !== undefined) return { value, mode, ...present({ key }), where: conditions }
  if (conditions.length === 0) {
    throw invalidArgument('Give a value to look for, or a condition such as --where os=linux.')
  }
  if (key === undefined && mode === 'exact') return { where: conditions }
  throw invalidArgument(
    '--key and --mode apply only to a value; each --where has its own key and operator.',
  )
}

function hitRow(hit: SearchHit): string[] {
  return [hit.type, hit.id, pathText(hit.ns), hit.matched.join(','), contentText(hit)]
}
