import { useMemo } from 'react'

type WarnOnce = (warnings: readonly string[]) => void

/**
 * Returns a function that stops a form once, by throwing its warnings. If the user presses the button
 * `label` again and there is no new warning, the function returns.
 */
export function createWarnOnce(label: string): WarnOnce {
  let shown: readonly string[] = []
  return (warnings) => {
    if (warnings.every((warning) => shown.includes(warning))) return
    shown = warnings
    throw new Error(
      `Nothing is saved yet. ${warnings.join(' ')} To save anyway, press "${label}" again.`,
    )
  }
}

/** Like `createWarnOnce`, for the lifetime of a component. */
export function useWarnings(label: string): WarnOnce {
  return useMemo(() => createWarnOnce(label), [label])
}
