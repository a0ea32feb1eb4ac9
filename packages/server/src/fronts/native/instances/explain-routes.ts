/**
 * Explains why clients can or cannot see an instance, now and earlier.
 *
 * @module
 */

import { consumersText } from '@rollcall/protocol'
import { route } from '../../shared/declared-routes.ts'
import { presentInDetail } from '../../shared/answers/present-instance.ts'
import type { Routes } from '../../shared/front.ts'

export const explainRoutes: Routes = async (app, options) => {
  const { node, explainMore } = options

  route(app, 'GET /services/{service}/overdue', ({ operations, params, query }) =>
    operations.overdue.of({ ...params, env: query.env ?? operations.instances.place.env }),
  )

  route(app, 'GET /explain', async ({ operations, query }) => {
    const { instances, consumers } = operations
    const { service, env = instances.place.env } = query
    const [askedBy, heartbeats] = await Promise.all([
      consumers.askingFor({ env, service }),
      operations.overdue.of({ ...query, env }),
    ])
    const others = await instances.duplicatesOf({ ...query, env })
    const explained = instances.explain({ ...query, env, overdue: heartbeats, duplicates: others })
    const duplicates = others.filter(({ isAgentCopy }) => !isAgentCopy)
    const agentCopies = others.flatMap(({ isAgentCopy, ...copy }) => (isAgentCopy ? [copy] : []))
    const { verdict, sentence, instance, overdue, elsewhere, similar, history } = explained
    const asking = askedBy ? ` This service is looked up by ${consumersText(askedBy)}.` : ''
    const weightWarning =
      explained.weighting &&
      (await consumers.weightWarningFor({ env, service }, explained.weighting))
    const more = explainMore(operations, { ...query, env })
    return {
      verdict,
      sentence: sentence + more + asking + (weightWarning ? ` ${weightWarning}` : ''),
      askedBy,
      weightWarning,
      ...(instance && { instance: presentInDetail(instance) }),
      ...(explained.traffic && { traffic: explained.traffic }),
      ...(overdue && { overdue }),
      elsewhere: [...elsewhere],
      ...(duplicates.length > 0 && { duplicates }),
      ...(agentCopies.length > 0 && { agentCopies }),
      ...(similar.length > 0 && { similar: [...similar] }),
      history: history.map(({ atMs, event, detail }) => ({
        at: atMs,
        event,
        node,
        ...(detail !== undefined && { detail }),
      })),
      node,
    }
  })

  route(app, 'GET /services/{service}/timeline', async ({ operations, params, query }) => {
    const { instances } = operations
    const { env = instances.place.env, at, since } = query
    return { ...(await instances.lookBack({ ...params, env, at, since })), node }
  })
}
