/**
 * The agent: registers the machine it runs on and every service that listens there.
 *
 * @module
 */

export { dryRunAgent, runAgent } from './run-agent.ts'
