/**
 * Health checks, for the agent, `rollcall register` and the nodes.
 *
 * @module
 */

export { planCheck, type CommandCheck, type PlannedCheck, type CheckTiming } from './plan.ts'
export { afterResult, UNCHECKED, worstOf, type Health, type CheckStanding } from './health.ts'
export { Prober, type ProbeOptions, type ProbeRules } from './prober.ts'
export { authorityOf } from './connection.ts'
export { problemOfError, type Problem } from './problem.ts'
export { CheckRunner } from './runner.ts'
export { systemLookup } from './host-names.ts'
