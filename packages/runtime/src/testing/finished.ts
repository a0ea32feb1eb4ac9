import type { Steps } from '../steps.ts'

/** Runs work to its end without pauses. The work must not wait for a promise. */
export function finished<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
