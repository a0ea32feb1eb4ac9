import { useRef } from 'react'

/**
 * Returns a function that stops a form once, by throwing its warnings. If the user presses the button
 * `label` again and there is no new warning, the function returns.
 */
export function useWarnings(label: string): (warnings: readonly string[]) => void {
  const shown = useRef<readonly string[]>([])
  return (warnings) => {
    if (warnings.every((warning) => shown.current.includes(warning))) return
    shown.current = warnings
    throw new Error(
      `Nothing is saved yet. ${warnings.join(' ')} To save anyway, press "${label}" again.`,
    )
  }
}
