/**
 * Draws the conclusions of `doctor` from the observations of nodes. Pure. `DESIGN.md` has the rules.
 *
 * @module
 */

export { conclude, type Conclusions } from './conclude.ts'
export { skewedNodes } from './different-clocks.ts'
export { listed, spanText } from './phrases.ts'
export { PROGRAM_RETRIES } from './refused-clients.ts'
export { addressOf } from './cluster-facts.ts'
