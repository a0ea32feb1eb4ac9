/**
 * Parses the package sources of this machine, in both formats of sources.list(5).
 *
 * @module
 */

/** A package repository for one release. */
export interface AptSource {
  readonly uri: string
  readonly suite: string
  /** The file with the signing keys; undefined for the default keys of the machine. */
  readonly signedBy: string | undefined
}

/** The extension of the file selects the format: `.list` or `.sources`. */
export function parseAptSources(name: string, text: string): AptSource[] {
  return name.endsWith('.sources') ? stanzas(text) : lines(text)
}

/** Formats a source as a line of a `.list` file, for which apt downloads only the index of packages. */
export function aptLine({ uri, suite, signedBy }: AptSource): string {
  const key = signedBy === undefined ? '' : ` signed-by=${signedBy}`
  return `deb [target=Packages${key}] ${uri} ${suite} main`
}

/**
 * Returns the source that mirrors Debian's archive, and so has its other suites too. The repositories
 * of vendors use the same names for their suites, but have their own keys and no suite of updates.
 */
export function debianMirror(
  sources: readonly AptSource[],
  { ID: system, VERSION_CODENAME: release }: Readonly<Record<string, string>>,
): AptSource | undefined {
  if (system !== 'debian') return undefined
  const hasUpdates = ({ uri }: AptSource): boolean =>
    sources.some((other) => other.uri === uri && other.suite === `${release}-updates`)
  const looksOfficial = ({ uri, signedBy }: AptSource): boolean =>
    signedBy === undefined ? /\/debian\/?$/.test(uri) : signedBy.includes('debian-archive-')
  const candidates = sources.filter(({ suite }) => suite === release)
  return candidates.find(hasUpdates) ?? candidates.find(looksOfficial)
}

function lines(text: string): AptSource[] {
  return text.split('\n').flatMap((line) => {
    const parts = /^\s*deb\s+(?:\[([^\]]*)\]\s+)?(\S+)\s+(\S+)\s+(.*)$/.exec(line)
    const [, options = '', uri, suite, components = ''] = parts ?? []
    if (uri === undefined || suite === undefined) return []
    if (!/\bmain\b/.test(components)) return []
    return { uri, suite, signedBy: /signed-by=(\S+)/.exec(options)?.[1] }
  })
}

function stanzas(text: string): AptSource[] {
  return text.split(/\n\s*\n/).flatMap((stanza) => {
    const field = (name: string) => new RegExp(`^${name}:[ \\t]*(.*)$`, 'mi').exec(stanza)?.[1]
    const words = (name: string) => field(name)?.split(/\s+/).filter(Boolean) ?? []
    if (field('Enabled')?.trim() === 'no') return []
    if (!words('Types').includes('deb') || !words('Components').includes('main')) return []
    // The field may also contain the key itself instead of a path; apt then needs no option.
    const key = field('Signed-By')?.trim()
    const signedBy = key?.startsWith('/') === true ? key : undefined
    return words('URIs').flatMap((uri) =>
      words('Suites').map((suite) => ({ uri, suite, signedBy })),
    )
  })
}
