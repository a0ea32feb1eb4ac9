/**
 * The fetcher: reads the metric logs of Sentinel's machines, and stores them in a folder or in
 * Prometheus.
 *
 * @module
 */

export { runFetch, type FetchSettings } from './run-fetch.ts'
