/**
 * What an import is asked to do, and what it would change.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client/browser'
import type { ErrorCode, FieldFault, NamespaceKind, ResourceOperation } from '@rollcall/protocol'
import type { Rows } from '../row.ts'

/** The SDK client, for either browsers or Node.js. */
export type ImportClient = Pick<RollcallClient, 'namespaces' | 'resources' | 'types' | 'whoami'>

export type Properties = Readonly<Record<string, string>>

export interface ImportRequest extends ImportOptions {
  readonly type: string
  readonly rows: Rows
  /**
   * The target namespace. A leaf receives all rows. An inner namespace limits the import to the
   * leaves below it.
   */
  readonly ns?: string | undefined
  /** The property that identifies a resource. Default: the id, then the primary key. */
  readonly key?: string | undefined
  /** Changes existing resources. Otherwise a row that differs from its resource is a problem. */
  readonly update?: boolean | undefined
  /**
   * Puts each machine into the leaves whose `match` pattern matches its hostname. `ns` then only
   * limits `prune`.
   */
  readonly place?: boolean | undefined
  /** Creates the missing namespaces of the rows. Otherwise such a row is a problem. */
  readonly createNamespaces?: boolean | undefined
  /** Removes the resources that the file lacks. */
  readonly prune?: boolean | undefined
  /**
   * How many resources `prune` may remove. Default: 10 or a tenth of the resources in its scope,
   * whichever is more.
   */
  readonly pruneMax?: number | undefined
  /** Removes all resources in the leaf `ns` and adds all rows, in one transaction. */
  readonly replace?: boolean | undefined
}

export interface ImportOptions {
  readonly onProgress?: ((progress: ImportProgress) => void) | undefined
  readonly signal?: AbortSignal | undefined
}

/**
 * The progress of an import. It counts resources while reading, hostnames while placing,
 * namespaces while creating, and operations while checking and writing.
 */
export interface ImportProgress {
  readonly phase: 'reading' | 'placing' | 'checking' | 'creating' | 'writing'
  readonly done: number
  /** Unknown while reading. */
  readonly total: number | undefined
}

interface PlannedRow {
  readonly row: number
  readonly ns: string
  /** The name to display: the value of the primary key or of `key`, else the id, else empty. */
  readonly name: string
}

export interface PlannedAdd extends PlannedRow {
  readonly id: string | undefined
  readonly properties: Properties
}

/** The old and new value of each changed property. Null means that the property is absent. */
export type PropertyChanges = Readonly<
  Record<string, { readonly from: string | null; readonly to: string | null }>
>

export interface PlannedUpdate extends PlannedRow {
  readonly id: string
  readonly changes: PropertyChanges
}

export interface PlannedMove {
  readonly row: number
  readonly name: string
  readonly id: string
  readonly from: string
  readonly to: string
}

export interface PlannedNamespace {
  readonly path: string
  readonly kind: NamespaceKind
}

export interface PlannedRemoval {
  readonly ns: string
  readonly name: string
  readonly id: string
}

/** A row whose resource does not fit the fields of its type after the import. It is stored anyway. */
export interface IncompleteRow extends PlannedRow {
  readonly faults: readonly FieldFault[]
}

export interface ImportProblem {
  /** All rows that have this problem, in order. Empty if it concerns no row. */
  readonly rows: readonly number[]
  readonly code: ErrorCode
  readonly message: string
}

/** One operation of a batch. */
export interface ImportStep {
  /** Undefined for the removal of a resource that the file lacks. */
  readonly row: number | undefined
  readonly ns: string
  readonly operation: ResourceOperation
  /**
   * The properties that are stored after the step. For a delete, the properties before the step.
   */
  readonly properties: Properties
}

export interface ImportPlan {
  readonly type: string
  /** The namespaces to create, parents first. */
  readonly namespaces: readonly PlannedNamespace[]
  readonly adds: readonly PlannedAdd[]
  readonly updates: readonly PlannedUpdate[]
  /** A resource that moves and changes is in `updates` too. */
  readonly moves: readonly PlannedMove[]
  readonly removals: readonly PlannedRemoval[]
  /** The number of rows that need no write. */
  readonly unchanged: number
  /** The rows whose resources are incomplete, including rows that need no write. */
  readonly incomplete: readonly IncompleteRow[]
  /** Sorted by row. A plan with problems cannot be applied. */
  readonly problems: readonly ImportProblem[]
  /** Sentences for the user, including the notes of the rows. */
  readonly notes: readonly string[]
  /** The data that `applyImport` needs. */
  readonly work: {
    readonly primaryKey: string | undefined
    readonly batches: readonly (readonly ImportStep[])[]
    /**
     * The resource id for each row number, in file order. Undefined for a resource yet to be added.
     */
    readonly ids: ReadonlyMap<number, string | undefined>
    /** The leaf whose resources are replaced in one write. */
    readonly replaces: string | undefined
  }
}
