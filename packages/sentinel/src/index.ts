/**
 * What nodes and fetchers share about Sentinel: the command port and the metric log of a machine,
 * and the files and series in which its metrics are kept.
 *
 * @module
 */

export {
  CommandPort,
  type CallFailure,
  type Command,
  type CommandPortOptions,
} from './command-port.ts'
export {
  GARBLES,
  isGarbled,
  knownResourcesOf,
  metricPageOf,
  NOT_SENTINEL,
  secondOf,
  type MetricLine,
} from './formats.ts'
export {
  MetricLog,
  type CallMachine,
  type LogPage,
  type LogPosition,
  type LogProblem,
} from './metric-log.ts'
export {
  dayFileName,
  dayFileOf,
  dayOf,
  type DayFile,
  type LossRow,
  type SumRow,
} from './day-files.ts'
export {
  COARSE,
  COUNTS,
  FINE,
  LOST_SECONDS,
  OTHER_RESOURCES,
  RESTART_GAP_MS,
  stepStartOf,
  type Count,
  type Resolution,
} from './series.ts'
export { statisticsOf, type Counters, type Statistic } from './statistics.ts'
export { WaitingResources, type SavedCalls } from './waiting-resources.ts'
export { SeriesStore, type StoreAnswer, type StoreSettings } from './series-store.ts'
export { loggedName } from '@rollcall/protocol'
