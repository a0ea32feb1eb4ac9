/**
 * The `NodeShares` of several nodes in one process, which reach each other without a network.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { NodeShares, type CallingNodes } from '../../bridges/index.ts'

export class LinkedShares {
  /** The nodes that do not answer. */
  readonly silent = new Set<string>()
  readonly #answers = new Map<string, (text: string) => Promise<string>>()

  /** Adds a node. By default, it takes all nodes for live. */
  add(node: string, nodes?: Pick<CallingNodes, 'live'>): NodeShares {
    const members = () => [...this.#answers.keys()].map((id) => ({ id, address: `${id}:7070` }))
    return new NodeShares({
      node,
      nodes: nodes ?? {
        get live() {
          return members().map(({ id }) => ({ id, machine: 'here', isStale: false }))
        },
      },
      cluster: { members },
      questions: {
        onQuestion: (answer) => this.#answers.set(node, answer),
        ask: async ({ id, text }) => {
          const answer = this.#answers.get(id)
          if (answer && !this.silent.has(id)) return answer(text)
          throw new RegistryError('unavailable', `The node ${id} is not available.`)
        },
      },
    })
  }
}
