/**
 * Encodes messages between nodes as JSON: `[body, places, origins]`. The body is an array that
 * starts with the kind of the message.
 *
 * The decoder treats input as untrusted, and rejects a message with any invalid part.
 *
 * @module
 */

import { OriginPool } from '../../record/origins.ts'
import { parseJson, PartReader } from '../../record/part-reader.ts'
import { RecordCheck } from '../../record/record-check.ts'
import { readMessage } from './message-readers.ts'
import { bodyOf } from './message-writers.ts'
import type { PeerMessage } from './messages.ts'
import { NameWriter, readPlaces } from './name-lists.ts'
import { PEER_VERSION } from './peer-version.ts'

/** The number of nodes times their recent incarnations. */
const ORIGINS_MAX = 4_096

/** Writes a message for a reader of `version`. */
export function encodeMessage(message: PeerMessage, version: number = PEER_VERSION): string {
  const names = new NameWriter(version)
  const body = bodyOf(message, names, version)
  return JSON.stringify([body, names.places, names.origins])
}

/** Reads the messages of one channel, which share objects for equal origins. */
export class MessageDecoder {
  readonly #pool = new OriginPool(ORIGINS_MAX)
  readonly #check = new RecordCheck()

  /** Returns undefined for an invalid message. Never throws. */
  decode(text: string): PeerMessage | undefined {
    const reader = new PartReader()
    const fields = reader.fields(parseJson(text), 3)
    const places = readPlaces(fields[1], reader)
    const origins = this.#pool.read(fields[2], reader)
    const message = readMessage(fields[0], { reader, places, origins, check: this.#check })
    return reader.isValid ? message : undefined
  }
}
