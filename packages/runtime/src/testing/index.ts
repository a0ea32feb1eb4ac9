/**
 * What tests share: fakes of what the machine provides, processes, a proxy and a stand-in.
 *
 * @module
 */

export { createAuthority, type TestCertificate } from './authority.ts'
export { Child, FROM_SOURCE, ROOT, type ChildEnd, type ChildOptions, type Core } from './child.ts'
export { collectGarbage } from './collect-garbage.ts'
export { eventsIn, eventsOf, type EventSourceMessage } from './events.ts'
export { FakeClock } from './fake-clock.ts'
export { finished } from './finished.ts'
export { freeNacosPorts, freePort } from './free-port.ts'
export { SentinelStandIn, type SentinelSecond } from './sentinel-stand-in.ts'
export { instanceOf, StandIn, type Script, type Seen } from './stand-in.ts'
export { TcpProxy } from './tcp-proxy.ts'
export { temporaryFolder, type TemporaryFolder } from './temporary-folder.ts'
export { rounds, testSeed } from './test-run.ts'
export { until } from './until.ts'
