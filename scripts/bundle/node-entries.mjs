// @ts-check
/**
 * What every bundle of a node needs, both in the package and for `npm run dev`.
 *
 * @module
 */

/** The entries of threads. */
export const WORKERS = {
  'access-worker': 'packages/server/src/node/access/access-worker.ts',
  'grpc-worker': 'packages/server/src/fronts/nacos/grpc/thread/grpc-worker.ts',
  'syntax-worker': 'packages/server/src/node/syntax/syntax-worker.ts',
}
