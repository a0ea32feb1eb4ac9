/**
 * Converts a setting to the value of its field, or to the problem with it.
 *
 * @module
 */

import { byteCountOf, durationMsOf } from '@rollcall/protocol'
import { Value } from 'typebox/value'
import { parseNetwork } from '../security/networks.ts'
import { parseDomain, parseResolver } from './options/dns.ts'
import { parseEtcdUrl } from './options/etcd.ts'
import { SECRET_MASK, type ConfigField } from './fields.ts'
import { quotedValue, type RawSetting } from './layer.ts'
import { parseListenAddress, parsePeerAddress, parseOrigin } from './listen-address.ts'
import { parseZoneRule } from './options/zone.ts'

export type ConfigValue = string | number | boolean | readonly string[]

/** Parsers of the fields that hold one address. */
const ADDRESSES: Readonly<Record<string, (text: string) => unknown>> = {
  http: parseListenAddress,
  dns: parseListenAddress,
  nacosGrpc: parseListenAddress,
  advertise: parsePeerAddress,
  raft: parsePeerAddress,
}

/** Parsers of the items of lists. */
const ITEMS: Readonly<Record<string, (text: string) => string | undefined>> = {
  peers: parsePeerAddress,
  join: parsePeerAddress,
  etcd: parseEtcdUrl,
  origins: parseOrigin,
  dnsDomain: parseDomain,
  dnsResolver: parseResolver,
  trustedProxies: networkAsGiven,
  callNetworks: networkAsGiven,
  zoneServices: parseZoneRule,
}

/** Hints for fields whose addresses must not contain a user and password. */
const CREDENTIALS: Readonly<Record<string, string>> = {
  etcd: 'give a user and password with --etcd-user (ROLLCALL_ETCD_USER, etcdUser in the file)',
}

interface Unit {
  readonly name: string
  /** Converts a text such as `30s` or `64MiB` to this unit. */
  readonly read: (text: string) => number | undefined
}

const MILLISECONDS: Unit = { name: 'milliseconds', read: durationMsOf }
/** The units, keyed by the `unit` of a field. */
const UNITS: Readonly<Record<string, Unit>> = {
  ms: MILLISECONDS,
  milliseconds: MILLISECONDS,
  seconds: { name: 'seconds', read: (text) => (durationMsOf(text) ?? Number.NaN) / 1_000 },
  bytes: { name: 'bytes', read: byteCountOf },
}

/** The problem with a setting. Has no full stop, since several are joined. */
export interface SettingProblem {
  readonly problem: string
}

export function isMisfit(value: ConfigValue | SettingProblem): value is SettingProblem {
  return typeof value === 'object' && 'problem' in value
}

/** Reads a value of a file, where values have types. */
export function readTyped(setting: RawSetting): ConfigValue | SettingProblem {
  const { field, raw } = setting
  // A list may also be written as text, as in a flag.
  if (field.kind === 'list' && typeof raw === 'string') return readText(setting)
  if (field.kind === 'list' && Array.isArray(raw)) return readList(setting, raw)
  if (fits(field, raw)) return raw
  if (raw === null || raw === '') return empty(setting)
  return misfit(setting, hintFor(field, raw))
}

/** Reads a value of the environment or of a flag, which is text. The value of a switch may be a boolean. */
export function readText(setting: RawSetting): ConfigValue | SettingProblem {
  const { field, raw } = setting
  if (raw === '') return empty(setting)
  if (field.kind === 'list' && typeof raw === 'string') return readList(setting, raw.split(','))
  const value = typeof raw === 'string' ? fromText(field, raw) : raw
  return fits(field, value) ? value : misfit(setting, unitHint(field, String(raw)))
}

/** Returns the normalized items without duplicates. */
function readList(setting: RawSetting, items: readonly unknown[]): ConfigValue | SettingProblem {
  const addresses = new Set<string>()
  const parse = ITEMS[setting.field.key] ?? parsePeerAddress
  for (const item of items) {
    const address = typeof item === 'string' ? parse(item.trim()) : undefined
    if (address === undefined) {
      // A password may contain a comma, so any item can be a part of it.
      const isSafe = !items.some((one) => mayHoldPassword(setting.field, one))
      return isSafe ? misfit({ ...setting, raw: item }) : hidden(setting)
    }
    addresses.add(address)
  }
  const list = [...addresses]
  if (!Value.Check(setting.field.schema, list)) return misfit({ ...setting, raw: addresses.size })
  return list
}

function fromText(field: ConfigField, text: string): unknown {
  if (field.kind === 'integer') return /^\d{1,16}$/.test(text) ? Number(text) : text
  if (field.kind !== 'boolean') return text
  if (text === 'true' || text === '1') return true
  return text === 'false' || text === '0' ? false : text
}

function fits(field: ConfigField, value: unknown): value is ConfigValue {
  if (!Value.Check(field.schema, value)) return false
  const parse = ADDRESSES[field.key]
  if (parse) return typeof value === 'string' && parse(value) !== undefined
  // The mask comes from the output of `config print`. It must not become a secret that everyone knows.
  return !(field.secret && value === SECRET_MASK)
}

/** Advises adding or removing quotes only if the value is valid afterwards. */
function hintFor(field: ConfigField, raw: unknown): string {
  if (typeof raw === 'string') {
    return fits(field, fromText(field, raw)) ? '; remove the quotes' : unitHint(field, raw)
  }
  if (typeof raw !== 'number' && typeof raw !== 'boolean') return ''
  return fits(field, String(raw)) ? '; put it in quotes' : unitHint(field, String(raw))
}

/**
 * Returns a hint for a duration that lacks its unit, or for a value with a unit where a plain
 * number of milliseconds, seconds or bytes is expected.
 */
function unitHint(field: ConfigField, text: string): string {
  if (/^\d+$/.test(text)) return fits(field, `${text}s`) ? '; add the unit' : ''
  const convert = UNITS[field.unit ?? '']
  if (!convert || !/^[\d.]+ ?[a-z]+$/i.test(text)) return ''
  const value = convert.read(text)
  const advice = `; give the number of ${convert.name} without a unit`
  return fits(field, value) ? `${advice}, which is ${String(value)}` : advice
}

function empty({ label, field }: RawSetting): SettingProblem {
  return { problem: `${label} is empty; omit it, or give ${field.form}` }
}

function misfit(setting: RawSetting, hint = ''): SettingProblem {
  const { label, field, raw } = setting
  if (!field.secret && mayHoldPassword(field, raw)) return hidden(setting)
  const found = field.secret ? '' : `, not ${quotedValue(raw)}`
  return { problem: `${label} must be ${field.form}${found}${hint}` }
}

/** True when a value may be a URL with a user and password, or with a token in its query. */
function mayHoldPassword({ key }: ConfigField, raw: unknown): boolean {
  if (typeof raw !== 'string') return false
  // It is easy to write `--etcd root:password` instead of `--etcd-user root:password`.
  return /[@?]/.test(raw) || (key in CREDENTIALS && /:(?![\d/]|$)/.test(raw))
}

/** Rejects a value without showing it. */
function hidden({ label, field }: RawSetting): SettingProblem {
  const hint = CREDENTIALS[field.key] ?? 'the value is not shown, since it may hold a password'
  return { problem: `${label} must be ${field.form}; ${hint}` }
}

function networkAsGiven(text: string): string | undefined {
  return parseNetwork(text) && text
}
