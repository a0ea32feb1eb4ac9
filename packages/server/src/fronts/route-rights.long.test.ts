import { test } from 'vitest'
import {
  expectRightsOnEveryRoute,
  KINDS,
  WALK_TIMEOUT_MS,
  type Kind,
} from '../testing/routes/rights-walk.ts'

const OTHER_KINDS = (Object.keys(KINDS) as Kind[]).filter((kind) => kind !== 'token')

test.each(OTHER_KINDS)(
  'every route serves a principal by %s only with its right',
  (kind) => expectRightsOnEveryRoute(kind),
  WALK_TIMEOUT_MS,
)
