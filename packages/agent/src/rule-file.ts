/**
 * The file of `--config`.
 *
 * @module
 */

import { parseRuleFile, type AgentRule } from '@rollcall/protocol/agent-rules'
import { decodeYaml } from '@rollcall/protocol/yaml'
import type { Clock, Logger, Reloads } from '@rollcall/runtime'
import { FollowedFiles } from '@rollcall/runtime/files'

/** A change is read when two looks in a row have seen it. */
const LOOK_EVERY_MS = 500

export type RuleFile = FollowedFiles<readonly AgentRule[]>

/** Undefined without a path. Rejects with `invalid_argument`. */
export async function openRuleFile(
  path: string | undefined,
  {
    clock,
    log,
    reloads,
  }: { readonly clock: Clock; readonly log: Logger; readonly reloads?: Reloads },
): Promise<RuleFile | undefined> {
  if (path === undefined) return undefined
  return FollowedFiles.open({
    what: 'the file of rules',
    paths: [path],
    decode: decodeYaml,
    parse: ([text = '']) => parseRuleFile(path, text),
    lookEveryMs: LOOK_EVERY_MS,
    reloads,
    clock,
    log,
  })
}
