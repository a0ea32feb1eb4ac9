import type { CatalogCore } from '../catalog-core.ts'
import type { TypeLocks } from '../concurrency/type-locks.ts'
import type { WriteQueue } from '../concurrency/write-queue.ts'
import type { IdempotentWrites } from '../idempotency/idempotency.ts'
import type { Recorder } from '../resource-history/recorder.ts'
import type { SchemaChecks } from '../resource-types/schema-checks.ts'
import type { NamespaceReads } from './namespace-reads.ts'

/** The dependencies that writes of namespaces, resources, types and machines share. */
export interface TreeParts {
  readonly core: CatalogCore
  readonly idempotent: IdempotentWrites
  readonly reads: NamespaceReads
  readonly typeLocks: TypeLocks
  readonly queue: WriteQueue
  readonly schemas: SchemaChecks
  readonly recorder: Recorder
}
