import { writeFileSync } from 'node:fs'
import process from 'node:process'
import { STARTING_TITLE } from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'

/** Tells an agent that this process is about to register its child. Returns a function that ends that. */
export function showStarting(service: string): () => void {
  const { title } = process
  process.title = STARTING_TITLE + service
  // The title also replaces the kernel's name of the process, by which `killall` finds it.
  tryOr(undefined, () => writeFileSync('/proc/self/comm', title))
  return () => {
    process.title = title
  }
}
