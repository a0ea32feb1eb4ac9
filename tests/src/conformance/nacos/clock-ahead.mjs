/** Preloaded into a node, it sets the wall clock eight hours ahead, until the process gets SIGURG. */

/* oxlint-disable no-restricted-properties -- It replaces the source of the system clock. */
const rightNow = Date.now
Date.now = () => rightNow() + 8 * 3_600_000
process.once('SIGURG', () => {
  Date.now = rightNow
  process.stdout.write('the clock is right\n')
})
