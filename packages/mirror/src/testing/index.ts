/**
 * Recorded Kubernetes objects and their types, for the tests of the mirror's command.
 *
 * @module
 */

export type { KubeNode, KubeObject, Service, Slice } from '../kubernetes/objects.ts'
export { recorded, recordedItems } from './kubernetes/recorded.ts'
