/**
 * The two packages, and the names of their files.
 *
 * @module
 */

export const FORMATS = ['tar.gz', 'deb', 'rpm'] as const
export type Format = (typeof FORMATS)[number]

/** The names that Debian and RPM have for the processors of Node.js. */
export const ARCHITECTURES = {
  x64: { deb: 'amd64', rpm: 'x86_64' },
  arm64: { deb: 'arm64', rpm: 'aarch64' },
} as const

export interface Edition {
  readonly name: 'rollcall' | 'rollcall-server'
  /** A summary, and then the lines of the long description. Debian allows 80 columns. */
  readonly description: readonly string[]
  /** The units of `deploy/systemd`, without `.service`. */
  readonly units: readonly string[]
}

/** One package, in any format. */
export interface Build {
  readonly edition: Edition
  readonly version: string
  /** Rises when the same version is built again, for example with a newer Node.js. */
  readonly revision: string
  /** `NAME <ADDRESS>`, or only a name. */
  readonly maintainer: string
  readonly architecture: keyof typeof ARCHITECTURES
  /** The oldest version of glibc on which the contents run. */
  readonly glibc: string
  /** The folder with the contents. */
  readonly folder: string
}

const ABOUT = [
  'Services register with Rollcall, and clients look them up. It also stores',
  'settings and locks, and speaks the protocols of Eureka, Consul and Nacos.',
]

export const COMMAND_EDITION: Edition = {
  name: 'rollcall',
  description: [
    'Command and agent of the service registry Rollcall',
    ...ABOUT,
    'This package has the command, the agent that registers the services of a',
    'machine, and its own Node.js.',
  ],
  units: ['rollcall-agent', 'rollcall-sentinel-fetch'],
}

export const SERVER_EDITION: Edition = {
  name: 'rollcall-server',
  description: [
    'Node, command and agent of the service registry Rollcall, with etcd',
    ...ABOUT,
    'This package has the node of the registry, the command and the agent, and',
    'its own Node.js and etcd.',
  ],
  units: [...COMMAND_EDITION.units, 'rollcall'],
}

/** Returns the name of a package's file, as is usual for its format. */
export function fileNameOf(
  { edition, version, revision, architecture }: Build,
  format: Format,
): string {
  const { deb, rpm } = ARCHITECTURES[architecture]
  const names: Record<Format, string> = {
    'tar.gz': `${edition.name}-${version}-${revision}-linux-${architecture}`,
    deb: `${edition.name}_${version}-${revision}_${deb}`,
    rpm: `${edition.name}-${version}-${revision}.${rpm}`,
  }
  return `${names[format]}.${format}`
}
