import {
  CampaignAnswer,
  CampaignBody,
  ElectionList,
  ElectionView,
  ProclaimAnswer,
  ProclaimBody,
  ResignBody,
} from '../coordination/election.ts'
import { Revision } from '../keys/kv.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FRESHNESS, QUEUE_LIST, waitFor } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { name: Name }
const path = { name: 'scheduler' }
const candidate = 'worker-1'

export const ELECTION_ROUTES = {
  'POST /elections/{name}/campaign': {
    id: 'campaign',
    summary: 'Join an election, and wait to become the leader',
    description: `If \`leading\` is false, the candidate stays in the queue: repeat the request to wait again.
A candidate that repeats the request with the same lease keeps its place, its token and its value. With a different lease, it gets \`already_exists\`. \`not_holder\` means that the candidate was removed from the queue while it waited.`,
    needs: 'write coordination',
    params,
    query: { wait: waitFor('the lead') },
    body: CampaignBody,
    answers: { 200: CampaignAnswer },
    errors: ['lease_lost', 'already_exists', 'not_holder', 'too_many_watchers'],
    example: {
      path,
      query: 'wait=30s',
      body: { candidate, lease: '$LEASE', valueBase64: 'MTAuMC4wLjE=' },
      gives: { TOKEN: 'token' },
    },
  },
  'GET /elections/{name}': {
    id: 'getElection',
    summary: 'The leader of an election, at once or when it changes',
    description: `With \`after\`, the request answers 304 if neither the leader nor its value changes within \`wait\`. With \`wait\` alone, it waits until there is a leader.

With \`Accept: text/event-stream\`, the answer is a stream of server-sent events: \`leader\` with the same fields for the current leader and each later leader, \`ping\` every 15 seconds, and \`bye\` when the node stops.
The id of an event is its \`revision\`. A client that reconnects with this id in \`Last-Event-ID\` receives an event only if the leader or its value has changed.`,
    needs: 'read coordination',
    params,
    query: {
      after: Optional.Like(Revision, 'The `revision` that the client already has.'),
      wait: waitFor('a change of the leader or its value'),
      ...FRESHNESS,
    },
    answers: { 200: ElectionView, 304: null },
    example: { path },
  },
  'GET /elections': {
    id: 'listElections',
    summary: 'The elections that have a leader, by name',
    needs: 'read coordination',
    query: QUEUE_LIST,
    answers: { 200: ElectionList },
    example: { query: 'prefix=sch' },
  },
  'POST /elections/{name}/proclaim': {
    id: 'proclaim',
    summary: 'Change the value of the leader',
    needs: 'write coordination',
    isKeyed: true,
    params,
    body: ProclaimBody,
    answers: { 200: ProclaimAnswer },
    errors: ['not_holder'],
    example: { path, body: { candidate, token: '$TOKEN', valueBase64: 'MTAuMC4wLjI=' } },
  },
  'POST /elections/{name}/resign': {
    id: 'resign',
    summary: 'Give up the leadership, or leave the queue of an election',
    needs: 'write coordination',
    isKeyed: true,
    params,
    body: ResignBody,
    answers: { 204: null },
    errors: ['not_holder'],
    example: { path, body: { candidate, token: '$TOKEN' } },
  },
} satisfies Routes
