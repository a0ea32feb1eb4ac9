import type { ConsulCalls } from '../../consul/index.ts'
import type { FrontOptions } from '../shared/front.ts'

/** What the route files of this front get from the server. */
export interface ConsulOptions extends Pick<
  FrontOptions,
  'version' | 'readiness' | 'answers' | 'waits' | 'clock' | 'log'
> {
  readonly consul: ConsulCalls
  /** The virtual folder in which Consul clients read keys with 32-bit indexes. */
  readonly consulInt32Folder?: string | undefined
  readonly limits: { readonly catalogBodyMaxBytes: number; readonly waitMaxMs: number }
}

/** A route whose path may end in the name of a key, session, service or node. */
export interface NamedRoute {
  readonly Params: { readonly '*'?: string }
}
