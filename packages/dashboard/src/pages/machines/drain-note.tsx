import { signerText, type DrainedMachine } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { Ago, quoted } from '../../parts/text.tsx'

/** Says who has drained a machine, since when and why. */
export function DrainNote({ drain }: { readonly drain: DrainedMachine }): ReactNode {
  const { sinceMs, reason, holdUntilMs } = drain
  const signer = signerText(drain)
  return (
    <>
      Drained <Ago at={sinceMs} />
      {signer !== undefined && ` by ${signer}`}
      {reason !== undefined && ` for ${quoted(reason)}`}
      {holdUntilMs !== undefined && `, with a hold until ${new Date(holdUntilMs).toLocaleString()}`}
      .
    </>
  )
}
