/**
 * Finds the rule that matches a listener. Does no I/O.
 *
 * @module
 */

import type { AgentRule, Conditions } from '@rollcall/protocol/agent-rules'
import type { Container } from './survey/containers.ts'
import type { ListeningSocket } from './survey/socket-scanner.ts'

/**
 * Matches a container id or a prefix of it. A shorter prefix could be a container name, such as
 * `db`.
 */
const CONTAINER_ID = /^[\da-f]{12,64}$/

/** Returns the first rule whose conditions hold. */
export function ruleFor(
  rules: readonly AgentRule[],
  socket: ListeningSocket,
): AgentRule | undefined {
  return rules.find(({ match }) => holds(match, socket))
}

function holds(match: Conditions, { port, process }: ListeningSocket): boolean {
  const { executable, name, application, commandLine, user, unit, container } = process
  return (
    (match.port?.some(([first, last]) => port >= first && port <= last) ?? true) &&
    anyFits(match.program, [executable, name, application]) &&
    anyFits(match.user, [user]) &&
    anyFits(match.unit, [unit, unit?.replace(/\.service$/, '')]) &&
    (match.container?.some((pattern) => isContainer(pattern, container)) ?? true) &&
    anyFits(match.command, [commandLine])
  )
}

function anyFits(
  patterns: readonly string[] | undefined,
  texts: readonly (string | undefined)[],
): boolean {
  if (!patterns) return true
  return texts.some((text) => text !== undefined && patterns.some((one) => fits(one, text)))
}

function isContainer(pattern: string, container: Container | undefined): boolean {
  if (!container) return false
  if (CONTAINER_ID.test(pattern) && container.id.startsWith(pattern)) return true
  return fits(pattern, container.name ?? '')
}

/** Returns whether a pattern with `*` wildcards matches the whole text. Never backtracks. */
export function fits(pattern: string, text: string): boolean {
  if (!pattern.includes('*')) return pattern === text
  const [start = '', ...parts] = pattern.split('*')
  const end = parts.pop() ?? ''
  if (!text.startsWith(start)) return false
  let at = start.length
  for (const part of parts) {
    const found = text.indexOf(part, at)
    if (found === -1) return false
    at = found + part.length
  }
  return text.length - end.length >= at && text.endsWith(end)
}
