/**
 * The constants of the HTTP API. This module has no schemas, so that the SDK does not bundle the
 * schema library.
 *
 * @module
 */

/** Headers of the native API. They are response headers unless stated otherwise. */
export const HEADERS = {
  node: 'x-rollcall-node',
  home: 'x-rollcall-home',
  token: 'x-rollcall-token',
  /** In lists of services and instances: why live instances may be missing, `starting` or `isolated`. */
  incomplete: 'x-rollcall-incomplete',
  /** The revision that the response reflects, or the revision of the write. */
  revision: 'x-rollcall-revision',
  /** `behind`: reads on this node may not include the write yet. */
  view: 'x-rollcall-view',
  /** `local`: the write is on this node only, because the nodes do not share a catalog. */
  catalog: 'x-rollcall-catalog',
  /** Milliseconds since the engine last updated the view. */
  stale: 'x-rollcall-stale',
  createRevision: 'x-rollcall-create-revision',
  lease: 'x-rollcall-lease',
  /** The session that holds the key. */
  session: 'x-rollcall-session',
  /** In requests: the minimum revision of the read. */
  minRevision: 'x-rollcall-min-revision',
  /** In requests: a repeated write with the same key is applied once. */
  idempotencyKey: 'idempotency-key',
  /** In requests: writes of resources with the same value are one change in the history. */
  change: 'x-rollcall-change',
  /** In requests: the id of the change that a write of resources undoes. */
  undoes: 'x-rollcall-undoes',
  /**
   * In requests: the sequence number of a checkpoint for its owner. A late checkpoint is ignored.
   */
  sequence: 'x-rollcall-sequence',
  /** In requests: the zone of the caller, whose instances are listed first. */
  zone: 'x-rollcall-zone',
  /**
   * In watch requests: marks a client that handles a 503 itself, unlike a browser's `EventSource`.
   */
  client: 'x-rollcall-client',
  /**
   * In requests: the caller's services, as comma-separated `NAME` or `NAME@ENV`, or `NO_CONSUMER`.
   */
  consumer: 'x-rollcall-consumer',
} as const

/** In `HEADERS.consumer`: the caller only shows or copies what it reads. */
export const NO_CONSUMER = '(none)'

/** A node ignores a longer `HEADERS.consumer`. */
export const CONSUMER_MAX_LENGTH = 512

/** The base of the native API. */
export const API_BASE = '/registry/v1'

/** The media type of a backup: lines of JSON. */
export const BACKUP_TYPE = 'application/x-ndjson'
