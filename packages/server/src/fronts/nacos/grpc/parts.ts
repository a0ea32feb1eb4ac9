/**
 * The parts that offer calls on gRPC.
 *
 * @module
 */

import { configCalls } from '../config/calls.ts'
import { namingCalls } from '../naming/calls.ts'
import type { GrpcPart, GrpcPartOptions } from './calls.ts'

type CreatePart = (options: GrpcPartOptions) => GrpcPart

const PARTS: readonly CreatePart[] = [namingCalls, configCalls]

export function createParts(options: GrpcPartOptions): GrpcPart[] {
  return PARTS.map((create) => create(options))
}
