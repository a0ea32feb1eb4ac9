/**
 * `rollcall login` and `rollcall logout`: sign a person in and out at an issuer that the registry
 * trusts.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import { invalidArgument, PORT_MAX } from '@rollcall/protocol'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import type { LoginFlags } from '../../login/index.ts'
import { wholeNumber } from '../../options/numbers.ts'

export function addLogin(program: Command, context: CommandContext): void {
  const login = program
    .command('login')
    .description(
      'sign in with a browser; later commands use and renew this login unless they have a token',
    )
    .option('--issuer <NAME>', 'where to sign in, if the registry has several issuers')
    .option('--device', 'sign in with a code, in a browser on any device')
    .addOption(
      new Option(
        '--port <PORT>',
        'the port on 127.0.0.1 to which the browser is redirected; default: any free port',
      )
        .argParser(parsePort)
        .conflicts('device'),
    )
  withClientOptions(login).action(async (flags: LoginFlags) => {
    const { logIn } = await import('../../login/index.ts')
    await logIn(flags, context)
  })

  const logout = program
    .command('logout')
    .description('remove the login for a registry, and revoke it at its issuer')
  withClientOptions(logout).action(async (flags: ClientFlags) => {
    const { logOut } = await import('../../login/index.ts')
    if (flags.token !== undefined) context.warn('--token has no effect on "logout".')
    await logOut(flags, context)
  })
}

function parsePort(text: string): number {
  const port = wholeNumber('--port')(text)
  if (port > PORT_MAX) throw invalidArgument(`--port must be at most ${PORT_MAX}.`)
  return port
}
