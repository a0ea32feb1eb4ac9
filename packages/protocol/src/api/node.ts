import { Type } from 'typebox'
import { Health, NotReady } from '../problem.ts'
import { media, type Routes } from './route.ts'

const flag = (description: string) =>
  Type.Optional(Type.Enum(['1', 'true', '0', 'false'], { description }))

/** These routes ignore unknown parameters, since some load balancers add their own. */
export const NODE_ROUTES = {
  'GET /healthz': {
    id: 'getHealth',
    summary: 'Whether the process is running',
    needs: 'nothing',
    query: Type.Object({}),
    answers: { 200: Health },
  },
  'GET /readyz': {
    id: 'getReadiness',
    summary: 'Whether the node is ready, with the reasons if not',
    description: `For load balancers. The answer 503 has the \`status\` \`not_ready\`, and the header \`Retry-After\`. \`OPTIONS /\`, the default check of HAProxy, also answers 200 or 503 without a token.

A starting node is ready when it knows the instances, and has read the catalog or found it unavailable. Later failures of the catalog do not affect readiness: the node still serves instances, reads return the last known keys, and writes of keys fail. A node that has been told to stop answers 503 at once, and serves on for \`--stop-delay\`.`,
    needs: 'nothing',
    query: Type.Object({
      catalog: flag(
        '1: the node is not ready while its catalog accepts no writes, or its own member has not rejoined.',
      ),
      rollout: flag(
        '1: the node is not ready while its own member has not rejoined a catalog that has a majority.',
      ),
    }),
    answers: { 200: Health, 503: NotReady },
  },
  'GET /metrics': {
    id: 'getMetrics',
    summary: 'Metrics in the text format of Prometheus',
    needs: 'read metrics',
    query: Type.Object({}),
    answers: { 200: media<string>('text/plain', Type.String()) },
  },
} satisfies Routes
