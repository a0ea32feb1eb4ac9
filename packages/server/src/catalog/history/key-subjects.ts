import type { TypeFlagsOf } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { userKey } from '../key-schema.ts'
import { flagsWrittenBy } from '../sessions/records.ts'
import type { HeldKey } from '../view/kv-table.ts'
import type { ViewTables } from '../view/tables.ts'
import type { Subjects } from './plan-versions.ts'

/** The users' keys as subjects of a history. The versions of a key with a type also store that type. */
export class KeySubjects implements Subjects {
  readonly #tables: Pick<ViewTables, 'kv' | 'marks'>
  readonly #typeFlagsOf: TypeFlagsOf | undefined

  constructor(tables: Pick<ViewTables, 'kv' | 'marks'>, typeFlagsOf: TypeFlagsOf | undefined) {
    this.#tables = tables
    this.#typeFlagsOf = typeFlagsOf
  }

  get(stored: string): HeldKey | undefined {
    return this.#tables.kv.get(stored)
  }

  from(stored: string): Iterable<HeldKey> {
    return this.#tables.kv.from(stored)
  }

  typesAfter(branch: readonly Operation[]): (stored: string) => string | undefined {
    const written = flagsWrittenBy(branch)
    return (stored) => {
      const key = userKey(stored)
      const held = this.get(stored)
      const flags = written.get(key) ?? (held && this.#tables.marks.flagsOf(key, held))
      return this.#typeFlagsOf?.(key, flags ?? '0')
    }
  }
}
