/**
 * What the programs of lodastack expect in a new registry.
 *
 * @module
 */

import type { NamespaceKind } from '@rollcall/protocol'

export interface MonitorNamespace {
  readonly path: string
  readonly kind: NamespaceKind
  readonly comment: string
}

/** Parents come before their children. */
export const MONITOR_NAMESPACES: readonly MonitorNamespace[] = [
  { path: 'monitor', kind: 'inner', comment: 'The machines of lodastack itself' },
  { path: 'monitor/alarm', kind: 'inner', comment: 'Evaluation of alarms' },
  { path: 'monitor/alarm/adapter', kind: 'leaf', comment: 'alarm-adapter' },
  {
    path: 'monitor/alarm/kapacitor',
    kind: 'leaf',
    comment: 'Kapacitor; alarm-adapter sends its tasks to these machines',
  },
  { path: 'monitor/alarm/nodata', kind: 'leaf', comment: 'Alarms for missing values' },
  { path: 'monitor/db', kind: 'inner', comment: 'Clusters of InfluxDB' },
  {
    path: 'monitor/db/common',
    kind: 'leaf',
    comment: 'InfluxDB; the router uses these machines by default',
  },
  { path: 'monitor/etcd', kind: 'leaf', comment: 'The etcd of the event service' },
  { path: 'monitor/event', kind: 'leaf', comment: 'The event service' },
  { path: 'monitor/mq', kind: 'leaf', comment: 'NSQ' },
  { path: 'monitor/registry', kind: 'leaf', comment: 'The registry' },
  { path: 'monitor/router', kind: 'leaf', comment: 'The router' },
  { path: 'monitor/ui', kind: 'leaf', comment: 'The page' },
]

/**
 * Collection intervals in seconds. A lodastack agent has one interval for each measurement type.
 */
const INTERVALS_S: Readonly<Record<string, number>> = {
  FS: 120,
  KERNEL: 300,
  COREDUMP: 60,
  TIME: 300,
}
const DEFAULT_INTERVAL_S = 10

/** The standard measurements with their comments, grouped by type. */
const MEASUREMENTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  HEALTH: { 'agent.alive': 'The agent is running' },
  CPU: {
    'cpu.idle': 'Idle CPU time, in percent',
    'cpu.idle.core': 'Idle time of each core, in percent',
    'cpu.loadavg.1': 'Load of the last minute',
    'cpu.loadavg.5': 'Load of the last five minutes',
    'cpu.loadavg.15': 'Load of the last fifteen minutes',
  },
  MEM: {
    'mem.total': 'Installed memory',
    'mem.free': 'Free memory',
    'mem.buffers': 'Memory of buffers',
    'mem.cached': 'Memory of the page cache',
    'mem.used': 'Memory in use',
    'mem.used.percent': 'Memory in use, in percent',
    'mem.swap.used.percent': 'Swap space in use, in percent',
  },
  DISK: {
    'disk.io.await': 'Duration of a request to a disk',
    'disk.io.util': 'Busy time of a disk, in percent',
    'disk.io.read_requests': 'Reads of a disk',
    'disk.io.write_requests': 'Writes of a disk',
  },
  FS: {
    'fs.space.total': 'Size of a file system',
    'fs.space.free': 'Free space of a file system',
    'fs.space.used': 'Space in use',
    'fs.space.used.percent': 'Space in use, in percent',
    'fs.inodes.used.percent': 'Inodes in use, in percent',
    'fs.files.rw': '1 if a file system can be read and written, else 0',
  },
  KERNEL: {
    'kernel.files.max': 'Limit of file handles',
    'kernel.files.left': 'Free file handles',
    'kernel.files.allocated': 'File handles in use',
    'kernel.files.allocated.percent': 'File handles in use, in percent',
    kernel_log_monitor: 'Errors of disks and memory in the log of the kernel',
  },
  PS: { 'ps.zombies.num': 'Zombie processes' },
  COREDUMP: { 'app.service.coredump': 'Core dumps' },
  NET: {
    'net.speed': 'Speed of an interface',
    'net.in': 'Received traffic',
    'net.in.dropped': 'Dropped incoming packets',
    'net.out': 'Sent traffic',
    'net.out.dropped': 'Dropped outgoing packets',
    'net.sockets.used': 'Sockets of all protocols',
    'net.tcp.inuse': 'TCP sockets in use',
    'net.tcp.timewait': 'TCP connections in TIME_WAIT',
  },
  TIME: { 'time.offset': 'Offset of the clock from its time server, in milliseconds' },
}

export type Collect = Readonly<Record<'name' | 'measurement_type' | 'interval' | 'comment', string>>

export const STANDARD_COLLECTS: readonly Collect[] = Object.entries(MEASUREMENTS).flatMap(
  ([type, comments]) =>
    Object.entries(comments).map(([name, comment]) => ({
      name,
      measurement_type: type,
      interval: String(INTERVALS_S[type] ?? DEFAULT_INTERVAL_S),
      comment,
    })),
)
