import { execFileSync } from 'node:child_process'

/** Returns the bytes that a process has received on its open TCP connections. Needs iproute2. */
export function receivedBytes(pid: number): number {
  const options = ['--tcp', '--info', '--processes', '--numeric', '--oneline']
  return execFileSync('ss', options, { encoding: 'utf8', maxBuffer: Infinity })
    .split('\n')
    .filter((line) => line.includes(`pid=${pid},`))
    .reduce((sum, line) => sum + Number(/bytes_received:(\d+)/.exec(line)?.[1] ?? 0), 0)
}
