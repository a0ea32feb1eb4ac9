import { LIMITS } from '@rollcall/protocol'
import { completeFacts, type Facts } from '../../instances/record/facts.ts'

/** The base of records that tests build, so that a new fact changes none of them. */
export const DEFAULT_FACTS: Facts = completeFacts({ addresses: [] }, LIMITS.ttlDefaultMs)
