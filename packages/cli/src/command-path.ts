/**
 * Walks the tree of commands.
 *
 * @module
 */

import type { Command } from 'commander'

/** Returns the full name of a command, such as `kv put`. It is empty for the program itself. */
export function commandPath(command: Command): string {
  const { parent } = command
  return parent === null ? '' : `${commandPath(parent)} ${command.name()}`.trim()
}

/** Returns all commands below a command, each before its own subcommands. */
export function commandsBelow(command: Command): readonly Command[] {
  return command.commands.flatMap((inner) => [inner, ...commandsBelow(inner)])
}

/** True for a command such as `kv`, which does nothing without a subcommand. */
export function isGroup(command: Command): boolean {
  const hasOptions = command.options.some(({ long }) => long !== '--version')
  return command.commands.length > 0 && !hasOptions
}
