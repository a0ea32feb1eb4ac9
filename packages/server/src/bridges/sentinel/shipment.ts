/**
 * One version of the rules of one kind, as all machines of the application receive it.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { isGatewayKind, type SentinelRuleKind } from '@rollcall/protocol'
import type { CallFailure, Command } from '@rollcall/sentinel'
import type { CalledMachine, MachinePort } from './callers.ts'
import { differenceOf, outlineOf } from './rule-difference.ts'
import {
  getCommand,
  isAccepted,
  mayNeedGet,
  rulesIn,
  setCommand,
  type RuleList,
} from './rule-formats.ts'
import { asksTokenServer } from './token-role.ts'

export type CalledPort = Pick<MachinePort, 'call' | 'refusal'>

export type Comparison =
  | { readonly outcome: 'same' }
  | {
      readonly outcome: 'different'
      readonly reason: string
      readonly isEmpty: boolean
      readonly digest: string
    }
  | CallFailure

export const NO_RULES: CallFailure = {
  outcome: 'rejected',
  reason: 'the answer is not a list of rules',
}

const SAME: Comparison = { outcome: 'same' }
/** Estimates the size limit for an answer, which repeats each rule with its defaults. */
const ANSWER_BYTES = { least: 65_536, eachRule: 1_024, eachCharacter: 2 }

export class Shipment {
  /** Whether one of the rules has an effective `clusterMode`. */
  readonly asksTokenServer: boolean
  readonly #kind: SentinelRuleKind
  readonly #rules: RuleList
  readonly #set: Command
  readonly #get: Command
  /**
   * The last answer that matched these rules. The machines of one application mostly give identical
   * answers.
   */
  #matching: string | undefined

  constructor(kind: SentinelRuleKind, rules: RuleList) {
    this.#kind = kind
    this.#rules = rules
    this.asksTokenServer = rules.some((rule) => asksTokenServer(kind, rule))
    this.#set = setCommand(kind, rules)
    const { least, eachRule, eachCharacter } = ANSWER_BYTES
    const characters = this.#set.params?.['data']?.length ?? 0
    this.#get = getCommand(kind, least + eachRule * rules.length + eachCharacter * characters)
  }

  async compare(port: CalledPort, machine: CalledMachine): Promise<Comparison> {
    const result = kindRefusal(this.#kind, machine) ?? (await port.call(machine, this.#get))
    if (result.outcome !== 'answered') {
      if (result.isTooLarge !== true) return result
      const reason = `answers with far more than the stored ${this.#kind} rules`
      return { outcome: 'different', reason, isEmpty: false, digest: '' }
    }
    if (result.text === this.#matching) return SAME
    const held = rulesIn(result.text)
    if (!held) return NO_RULES
    const reason = differenceOf(this.#kind, this.#rules, held)
    if (reason !== undefined) {
      const digest = createHash('sha256').update(outlineOf(this.#kind, held)).digest('base64')
      return { outcome: 'different', reason, isEmpty: held.length === 0, digest }
    }
    this.#matching = result.text
    return SAME
  }

  /**
   * Sends the rules. Returns undefined if the machine accepts them, which it does even if it
   * ignores some of them.
   */
  async send(port: CalledPort, machine: CalledMachine): Promise<CallFailure | undefined> {
    const obstacle = kindRefusal(this.#kind, machine)
    if (obstacle) return obstacle
    let result = await port.call(machine, this.#set)
    if (['rejected', 'failed'].includes(result.outcome) && mayNeedGet(machine.version)) {
      result = await port.call(machine, { ...this.#set, method: 'GET' })
    }
    if (result.outcome !== 'answered') return result
    if (isAccepted(result.text)) return undefined
    return { outcome: 'rejected', reason: 'the answer is not "success"' }
  }
}

/**
 * Returns why one kind of rules must not be sent to or read from a machine, although the machine
 * knows the commands.
 */
export function kindRefusal(
  kind: SentinelRuleKind,
  { version, reportsGateway }: CalledMachine,
): CallFailure | undefined {
  if (kind !== 'param' || version !== '1.6.0' || !reportsGateway) return undefined
  const reason = "Sentinel 1.6.0 keeps a gateway's own limits in their place; upgrade it"
  return { outcome: 'rejected', reason }
}

/** Returns the sentence for a failed command about one kind of rules. */
export function failureText(kind: SentinelRuleKind, failure: CallFailure): string {
  if (failure.outcome !== 'rejected') return failure.reason
  if (failure.isUnknownCommand !== true) return `${kind} rules: ${failure.reason}`
  return failure.isNotFound === true ? `${lackOf(kind)} (${failure.reason})` : lackOf(kind)
}

function lackOf(kind: SentinelRuleKind): string {
  if (isGatewayKind(kind)) {
    return "it does not support gateway rules; add Sentinel's adapter for its gateway to the application"
  }
  return kind === 'param'
    ? 'it has no parameter rules; add sentinel-parameter-flow-control to the application'
    : "its port does not know Sentinel's commands"
}
