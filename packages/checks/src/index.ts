/**
 * Health checks, for the agent, `rollcall register` and the nodes.
 *
 * @module
 */

export { planCheck, type CommandCheck, type PlannedCheck } from './plan.ts'
