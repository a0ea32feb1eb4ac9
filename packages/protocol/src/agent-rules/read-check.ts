/**
 * Reads a check of a rule.
 *
 * @module
 */

import { isMap } from 'yaml'
import { isLoopback } from '../addresses.ts'
import { RegistryError } from '../errors.ts'
import { LIMITS } from '../limits.ts'
import { present } from '../present.ts'
import { endpointOf, hasOwnHost } from '../services/check.ts'
import type { Item } from '../text/yaml-reader.ts'
import { RULE_LIMITS, type RuleCheck } from './rule.ts'
import { type Values } from './values.ts'

const KEYS = [
  'target',
  'command',
  'interval',
  'timeout',
  'failures',
  'successes',
  'host',
  'skipVerify',
] as const
type Fields = Record<(typeof KEYS)[number], Item>

const INTERVALS = [LIMITS.checkIntervalMinMs, LIMITS.checkIntervalMaxMs] as const
const TIMEOUTS = [LIMITS.checkTimeoutMinMs, LIMITS.checkTimeoutMaxMs] as const
const THRESHOLDS = [1, LIMITS.checkThresholdMax] as const
const TARGET = new RegExp(`^\\P{C}{1,${LIMITS.checkTargetMaxLength}}$`, 'u')
const HOST = new RegExp(`^[A-Za-z0-9._-]{1,${LIMITS.hostnameMaxLength}}$`)

/** A placeholder for a listener's address, used to validate a target. */
const ANY_ADDRESS = 'tcp://127.0.0.1:1'

export function readCheck(values: Values, item: Item, isRemote: boolean): RuleCheck | undefined {
  const { yaml } = values
  if (!isMap(item.node)) {
    const target = readTarget(values, item, isRemote)
    return target === undefined ? undefined : { target }
  }
  const fields = yaml.fields(item, 'a check', KEYS)
  if (fields.target.isMissing === fields.command.isMissing) {
    yaml.report(item, 'a check needs either "target" or "command"')
    return undefined
  }
  const timing = present({
    intervalMs: values.durationMs(fields.interval, 'interval', INTERVALS),
    timeoutMs: values.durationMs(fields.timeout, 'timeout', TIMEOUTS),
    failures: values.count(fields.failures, 'failures', THRESHOLDS),
    successes: values.count(fields.successes, 'successes', THRESHOLDS),
  })
  if (fields.target.isMissing) {
    const command = readCommand(values, fields, isRemote)
    return command && { command, ...timing }
  }
  const target = readTarget(values, fields.target, isRemote)
  const more = present({
    host: values.matching(fields.host, HOST, '"host" must be a host name'),
    skipVerify: values.flag(fields.skipVerify, 'skipVerify'),
  })
  return target === undefined ? undefined : { target, ...timing, ...more }
}

function readTarget(values: Values, item: Item, isRemote: boolean): string | undefined {
  const problem = `a target must be text such as tcp or http:/health, of at most ${LIMITS.checkTargetMaxLength} characters`
  const target = values.matching(item, TARGET, problem)
  if (target === undefined) return undefined
  try {
    const { host } = endpointOf(target, ANY_ADDRESS)
    if (!isRemote || !hasOwnHost(target) || isLoopback(host)) return target
    values.yaml.report(
      item,
      'a resource can only check its own machine; omit the host, or use localhost',
    )
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    values.yaml.report(item, error.message.replace(/^T/, 't').replace(/\.$/, ''))
  }
  return undefined
}

function readCommand(
  values: Values,
  { command, host, skipVerify }: Fields,
  isRemote: boolean,
): [string, ...string[]] | undefined {
  const { yaml } = values
  if (isRemote) {
    yaml.report(
      command,
      'a resource cannot run a command; put this rule into the rules file of the agent',
    )
    return undefined
  }
  for (const item of [host, skipVerify]) {
    if (!item.isMissing) yaml.report(item, '"host" and "skipVerify" need a "target"')
  }
  const form = '"command" must be a list of a program and its arguments, such as [/bin/check, -v]'
  const words = values.list(command, { key: 'command', max: RULE_LIMITS.values }, (word) =>
    values.one(word, (text) => (text.includes('\0') ? undefined : text), form),
  )
  const [program = '', ...args] = words ?? []
  // Reject a command line in a single string, because no shell will split it.
  const isLine = yaml.list(command)[0] === command && /\s/.test(program)
  if (program !== '' && !isLine) return [program, ...args]
  if (command.node) yaml.report(command, form)
  return undefined
}
