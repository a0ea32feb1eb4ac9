import type { ConsulCalls } from '../../bridges/consul/index.ts'
import type { FrontOptions } from '../shared/front.ts'

/** What the route files of this front get from the server. */
export interface ConsulOptions extends Pick<
  FrontOptions,
  'version' | 'readiness' | 'answers' | 'waits' | 'clock'
> {
  readonly consul: ConsulCalls
  readonly limits: { readonly catalogBodyMaxBytes: number; readonly waitMaxMs: number }
}

/** A route whose path may end in the name of a key, session, service or node. */
export interface NamedRoute {
  readonly Params: { readonly '*'?: string }
}
