/**
 * What nodes and fetchers share about Sentinel: the command port and the metric log of a machine,
 * and the files and series in which its metrics are kept.
 *
 * @module
 */

export { CommandPort } from './command-port.ts'
export type { CallFailure, Command, CommandPortOptions } from './command-port.ts'
export { GARBLES, isGarbled, knownResourcesOf, loggedName, NOT_SENTINEL } from './formats.ts'
export { secondOf, type MetricLine } from './formats.ts'
export { MetricLog } from './metric-log.ts'
export type { CallMachine, LogPage, LogPosition, LogProblem } from './metric-log.ts'
export { dayFileName, dayFileOf, dayOf } from './day-files.ts'
export type { DayFile, LossRow, SumRow } from './day-files.ts'
export { COARSE, COUNTS, FINE, LOST_SECONDS, OTHER_RESOURCES } from './series.ts'
export { RESTART_GAP_MS, type Count, type Resolution } from './series.ts'
export { WaitingResources, type SavedCalls } from './waiting-resources.ts'
export { SeriesStore, type StoreAnswer, type StoreSettings } from './series-store.ts'
