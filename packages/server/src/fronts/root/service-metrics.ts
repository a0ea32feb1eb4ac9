/**
 * Encodes `/metrics/services`, in the text format of Prometheus.
 *
 * @module
 */

import { shownName, TRAFFIC_STATES } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import type { Operations } from '../../operations/index.ts'
import { SERVICE_METRICS } from '../../telemetry/index.ts'
import { LongText } from '../shared/answers/long-text.ts'

export function* serviceMetricsOf({ consumers }: Operations): Steps<LongText> {
  const { instances, idle } = SERVICE_METRICS
  const [counts, uses] = [headOf(instances), headOf(idle)]
  for (const { service, env, states, idleS } of yield* consumers.usage()) {
    const labels = `service="${labelOf(service)}",env="${labelOf(env)}"`
    for (const state of TRAFFIC_STATES) {
      const count = states[state] ?? 0
      // All zeros would make the page seven times as long.
      if (count === 0 && state !== 'up') continue
      counts.add(`${instances.name}{${labels},state="${state}"} ${count}\n`)
    }
    if (idleS !== undefined) uses.add(`${idle.name}{${labels}} ${idleS}\n`)
    yield TRAFFIC_STATES.length
  }
  return counts.add(uses)
}

function headOf({ name, help }: { readonly name: string; readonly help: string }): LongText {
  return new LongText().add(`# HELP ${name} ${help}\n# TYPE ${name} gauge\n`)
}

/** Returns the name as commands show and take it. That form has no line break. */
function labelOf(stored: string): string {
  return shownName(stored).replaceAll(/["\\]/g, '\\$&')
}
