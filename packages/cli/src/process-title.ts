import { writeFileSync } from 'node:fs'
import process from 'node:process'
import { tryOr } from '@rollcall/runtime'

const NAME = 'rollcall'

/** Replaces the command line that `ps` shows for this process. */
export function setTitle(title: string = NAME): void {
  process.title = title
  // The title also replaces the kernel's name of the process, by which `killall` finds it.
  if (title !== NAME) tryOr(undefined, () => writeFileSync('/proc/self/comm', NAME))
}
