/** Limits of one step of a snapshot or of missed changes. A single value may exceed them. */
export const STEP_MAX_ENTRIES = 1_000
export const STEP_MAX_BYTES = 256 * 1_024
