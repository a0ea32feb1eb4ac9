import type { PatchBody } from '@rollcall/protocol'
import { Listeners } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { definitionKey, parseDefinitionKey, type DefinedPlace } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'
import { editsFromStored, type Definition, type Edits } from './definition-record.ts'

export interface StoredDefinition {
  readonly place: DefinedPlace
  readonly definition: Definition
  /** The revision of the first registration, or of the restore that added the definition. */
  readonly createRevision: number
  /** The revision of the definition's last change. Operators' edits do not count as changes. */
  readonly revision: number
}

/** Definitions and their edits, both by the key of the definition. */
export class DefinitionTable implements Reducer {
  readonly definitions = new Map<string, StoredDefinition>()
  readonly edits = new Map<string, Edits>()
  readonly changes = new Listeners<[DefinedPlace]>()

  put({ key, value, createRevision, modRevision: revision }: KeyValue): void {
    const parsed = parseDefinitionKey(key)
    if (!parsed) return
    const { place, part } = parsed
    if (part === 'edits') {
      this.edits.set(definitionKey(place), editsFromStored(decodeJson(value) as PatchBody))
    } else {
      const definition = decodeJson(value) as Definition
      this.definitions.set(key, { place, definition, createRevision, revision })
    }
    this.changes.notify(place)
  }

  delete(key: string): void {
    const parsed = parseDefinitionKey(key)
    if (!parsed) return
    this[parsed.part === 'edits' ? 'edits' : 'definitions'].delete(definitionKey(parsed.place))
    this.changes.notify(parsed.place)
  }
}
