/**
 * Keeps the last view of each service that the client has read. A node that has just started, or that
 * is cut off from the others, marks its answers as incomplete. Such an answer does not remove
 * instances.
 *
 * @module
 */

import { HEADERS, hasCode, type ServiceView } from '@rollcall/protocol'
import type { AnswerTo } from '../http/routes.ts'
import { withMissing } from './missing-instances.ts'

const VIEWS_MAX = 256

type Answer = AnswerTo<'GET /services/{service}'>

interface Known {
  readonly view: ServiceView
  /** True if the view includes earlier instances that the last response lacked. */
  readonly isPatched: boolean
}

/** @internal */
export class ServiceViews {
  /** The least recently read service first. */
  readonly #known = new Map<string, Known>()

  /** Returns undefined if nothing has changed. `read` may wait for a change; `readNow` must not. */
  async read(
    key: string,
    read: () => Promise<Answer>,
    readNow: () => Promise<Answer>,
  ): Promise<ServiceView | undefined> {
    const known = this.#known.get(key)
    try {
      const answer = await read()
      if (answer.status !== 304) return this.#take(key, answer)
      // If the node's answer is complete now, read again: the added instances may be gone.
      if (!known?.isPatched || !isComplete(answer)) return undefined
      return this.#take(key, await readNow())
    } catch (error) {
      if (!known || !hasCode(error, 'service_not_found')) throw error
      if (error.details['incomplete'] === undefined) {
        this.#known.delete(key)
        throw error
      }
      this.#keep(key, { view: known.view, isPatched: true })
      return known.view
    }
  }

  #take(key: string, answer: Answer): ServiceView | undefined {
    if (answer.status === 304) return undefined
    const view = answer.body
    const earlier = isComplete(answer) ? [] : (this.#known.get(key)?.view.instances ?? [])
    const instances = withMissing(view.instances, earlier)
    const isPatched = instances !== view.instances
    const whole = isPatched ? { ...view, instances } : view
    this.#keep(key, { view: whole, isPatched })
    return whole
  }

  #keep(key: string, known: Known): void {
    this.#known.delete(key)
    this.#known.set(key, known)
    const [oldest] = this.#known.keys()
    if (this.#known.size > VIEWS_MAX && oldest !== undefined) this.#known.delete(oldest)
  }
}

function isComplete(answer: Answer): boolean {
  return answer.header(HEADERS.incomplete) === undefined
}
