/**
 * The options that filter lists and watches, and parsers for repeated options.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { Filters } from '@rollcall/client'
import { INSTANCE_STATUSES, present, type InstanceStatus } from '@rollcall/protocol'
import { splitPair } from './properties.ts'

/** The zone is missing here because all client commands have it. */
export interface FilterFlags {
  readonly status?: InstanceStatus
  readonly tag?: readonly string[]
  readonly version?: string
  readonly meta?: Readonly<Record<string, string>>
}

export function withFilters(command: Command): Command {
  return command
    .addOption(statusOption('only instances with this status'))
    .option('--tag <TAG>', 'only instances with this tag; may be repeated', collect)
    .option('--version <VERSION>', 'only instances of this version')
    .option(
      '--meta <KEY=VALUE>',
      'only instances with this metadata; may be repeated',
      collectMetadata,
    )
}

export function filtersOf({ status, tag, version, meta }: FilterFlags): Filters {
  return present({ status, tag, version, metadata: meta })
}

export function statusOption(description: string): Option {
  return new Option('--status <STATUS>', description).choices(INSTANCE_STATUSES)
}

/** Collects a repeated `KEY=VALUE` option. */
export function collectMetadata(
  text: string,
  before: Readonly<Record<string, string>> = {},
): Readonly<Record<string, string>> {
  const [key, value] = splitPair(text, '--meta must be KEY=VALUE')
  return { ...before, [key]: value }
}

/** Collects the values of a repeated option. */
export function collect(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text]
}
