/**
 * `rollcall watch`: prints the instances of services, then each change, until interrupted.
 *
 * @module
 */

import type { Command } from 'commander'
import type { WatchEvent } from '@rollcall/client'
import { countText, shownName, storedName, withShownNames, type Instance } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { filtersOf, withFilters, type FilterFlags } from '../../options/filters.ts'
import { protectedText } from './protection.ts'
import { suggestionFor } from './similar-names.ts'

export function addWatch(program: Command, context: CommandContext): void {
  const command = program
    .command('watch')
    .description('print the instances of services, then each change, until interrupted')
    .argument('<service...>')
  setAction(withFilters(command), context, async (call: Call<FilterFlags>, names: string[]) => {
    using lifetime = call.openLifetime()
    const query = {
      ...filtersOf(call.flags),
      services: names.map(storedName),
      signal: lifetime.signal,
    }
    const unseen = new Set(query.services)
    for await (const event of call.client.watch(query)) {
      call.print(event, () => eventLines(event))
      if (event.kind !== 'snapshot' || event.data.known || !unseen.delete(event.data.service))
        continue
      const found = await suggestionFor(call, { service: event.data.service })
      if (found) call.warn(withShownNames(found.sentence))
    }
  })
}

/** The first character of a line: `=` existing, `+` new or changed, `-` removed. */
function eventLines(event: WatchEvent): readonly string[] {
  if (event.kind === 'resync') return [`* starting over (${event.data.reason})`]
  if (event.kind === 'change') {
    const { service, upserted, removed } = event.data
    return [
      ...upserted.map((instance) => `+ ${instanceText(instance)}`),
      ...removed.map(({ zone, id, reason }) => `- ${wordsOf(service, id, zone)} ${reason}`),
    ]
  }
  const { service, env, known, instances } = event.data
  const count = countText(instances.length, 'instance')
  const protection = protectedText(event.data.protected)
  return [
    `* ${wordsOf(service)} in ${wordsOf(env)}: ${known ? count : 'never seen here'}`,
    ...(protection === undefined ? [] : [`* ${protection}`]),
    ...instances.map((instance) => `= ${instanceText(instance)}`),
  ]
}

function instanceText({ service, id, zone, status, addresses, heldSince }: Instance): string {
  const held = heldSince === undefined ? [] : ['kept-by-protection']
  return [wordsOf(service, id, zone), status, ...addresses, ...held].join(' ')
}

/** Quotes a name with a space, since spaces separate the fields of a line. */
function wordsOf(...names: readonly string[]): string {
  const shown = names.map(shownName)
  return shown.map((name) => (/[ "]/.test(name) ? JSON.stringify(name) : name)).join(' ')
}
