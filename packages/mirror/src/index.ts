/**
 * The mirror: copies instances between Rollcall and Eureka, Consul, Nacos or Kubernetes.
 *
 * @module
 */

export {
  runMirror,
  type MirrorCommand,
  type MirrorContext,
  type MirrorFlags,
} from './run-mirror.ts'
