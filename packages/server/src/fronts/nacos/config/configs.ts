/**
 * Reads, publishes and removes a configuration, for HTTP and gRPC.
 *
 * @module
 */

import {
  invalidArgument,
  RegistryError,
  unlessCode,
  nacosFlagsOf,
  nacosKey,
  nacosTypeOf,
  type NacosConfigType,
} from '@rollcall/protocol'
import { andThen, type Later, type Logger } from '@rollcall/runtime'
import type { Operations } from '../../../operations/index.ts'
import { atOnce, type AnswerCache, type SizedValue } from '../../shared/answers/answer-cache.ts'
import { areSeparate } from '../../shared/separate-catalogs.ts'
import type { Slot } from '../../shared/answers/shared-body.ts'
import { notOffered } from '../refusals.ts'
import { anyTextIn } from '../values.ts'

/** The fields of a request. Clients send `null` for a missing one. */
export type Sent = Readonly<Record<string, unknown>>

/**
 * The name of a configuration as a client spells it. The client finds its copy only by this
 * spelling.
 */
export interface ConfigName {
  readonly tenant: string
  readonly group: string
  readonly dataId: string
}

/** The answer to a query, on gRPC and in version 3 of the HTTP API. */
export interface ConfigFields {
  readonly content: string
  readonly md5: string
  readonly contentType: NacosConfigType
  readonly lastModified: number
  readonly encryptedDataKey: ''
  readonly beta: false
}

/** The exact text that Nacos sends, since scripts compare it. */
export const MISSING_TEXT = 'config data not exist'

const GRAY_FIELDS = ['tag', 'betaIps', 'grayName']

export function configNameIn(sent: Sent): ConfigName {
  const part = (field: keyof ConfigName): string => anyTextIn(field, sent[field])
  return { tenant: part('tenant'), group: part('group'), dataId: part('dataId') }
}

export function configKeyOf(
  { instances }: Operations,
  { tenant, group, dataId }: ConfigName,
): string {
  return nacosKey({ namespace: tenant, group, dataId }, instances.place.env)
}

/** A form of the answer to a query, which is encoded once for each change of a configuration. */
export interface ConfigForm<Answer extends SizedValue> {
  readonly answers: AnswerCache
  readonly id: string
  encode(fields: ConfigFields, slot: Slot, key: string): Answer
}

/**
 * Reads a configuration. Returns undefined only if it is missing, since clients then delete their
 * copy.
 */
export function readConfig<Answer extends SizedValue>(
  operations: Operations,
  sent: Sent,
  form: ConfigForm<Answer>,
): Later<Answer | undefined> {
  const key = keyIn(operations, sent)
  const { keyTexts, kvHistory } = operations.catalog
  return andThen(keyTexts.confirm(), () => {
    const text = keyTexts.get(key)
    if (!text) return undefined
    const fieldsOf = (): ConfigFields => ({
      content: text.bytes().toString(),
      md5: text.md5,
      contentType: nacosTypeOf(key, text.flags),
      lastModified: kvHistory.of(key).changed?.atMs ?? 0,
      encryptedDataKey: '',
      beta: false,
    })
    return form.answers.get<Answer>({
      id: `nacos config ${form.id} ${key}`,
      version: () => text.modRevision,
      make: (slot) => atOnce(form.encode(fieldsOf(), slot, key)),
    })
  })
}

export class Publisher {
  readonly #log: Logger
  #hasWarned = false

  constructor(log: Logger) {
    this.#log = log
  }

  /**
   * Publishes a configuration. As in Nacos, a missing configuration is created whatever `casMd5`
   * says. Rejects with `revision_conflict`.
   */
  async publish(operations: Operations, sent: Sent): Promise<void> {
    const key = keyIn(operations, sent)
    const result = await operations.catalog.keyTexts.put(key, contentIn(sent), {
      flags: nacosFlagsOf(key, anyTextIn('type', sent['type'])),
      ifMd5: anyTextIn('casMd5', sent['casMd5']) || undefined,
    })
    if (result === 'conflict') {
      const message = `"${key}" has changed, so its MD5 is not the given casMd5; read it again.`
      throw new RegistryError('revision_conflict', message, { details: { key } })
    }
    // Only warn about separate catalogs instead of refusing, since Dubbo publishes during start-up.
    if (this.#hasWarned || !areSeparate(operations)) return
    this.#hasWarned = true
    this.#log.warn(
      { key },
      'a configuration of Nacos is stored only on this node; start the nodes with --raft and --join to share it',
    )
  }
}

/** Removing a missing configuration succeeds. */
export async function removeConfig(operations: Operations, sent: Sent): Promise<void> {
  await unlessCode('key_not_found', () => operations.catalog.kv.delete(keyIn(operations, sent)))
}

/**
 * Returns the key of the requested configuration. Rejects a request for a gray release, which would
 * otherwise reach all clients.
 */
function keyIn(operations: Operations, sent: Sent): string {
  if (GRAY_FIELDS.some((field) => anyTextIn(field, sent[field]) !== '')) throw notOffered('gray')
  return configKeyOf(operations, configNameIn(sent))
}

function contentIn(sent: Sent): Buffer {
  if (anyTextIn('encryptedDataKey', sent['encryptedDataKey']) !== '') {
    const message =
      'Rollcall does not store the encryptedDataKey of a configuration, so no client could decrypt it. Publish it under a dataId without "cipher-", and limit who may read its key.'
    throw invalidArgument(message, { field: 'encryptedDataKey' })
  }
  const content = anyTextIn('content', sent['content'])
  if (content !== '') return Buffer.from(content)
  throw invalidArgument('The content of a configuration is missing.', { field: 'content' })
}
