/**
 * Says where to get the commands that the release and the packages take from the machine.
 *
 * @module
 */

const debian = (name: string): string => `Debian has it in the package ${name}.`

/** The compilers and interpreters of Debian 12 are too old, so their advice names no Debian package. */
export const COMMAND_ADVICE = {
  cargo: 'Install Rust 1.100 with rustup.',
  cc: 'Install GCC 16, for example the package gcc of conda-forge, so that cc starts it.',
  curl: debian('curl'),
  go: 'Install Go 1.27 from https://go.dev/dl/.',
  gzip: debian('gzip'),
  ip: debian('iproute2'),
  javac: 'Install the JDK of Java 25.',
  mvn: 'Install Maven 3.10.',
  nft: debian('nftables'),
  nsenter: debian('util-linux'),
  python3: 'Install Python 3.15 with pip.',
  readelf: debian('binutils'),
  strip: debian('binutils'),
  'systemd-analyze': debian('systemd'),
  tar: debian('tar'),
  taskset: debian('util-linux'),
  unshare: debian('util-linux'),
} as const

export type SystemCommand = keyof typeof COMMAND_ADVICE
