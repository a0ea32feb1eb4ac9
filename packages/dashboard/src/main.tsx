import { createRoot } from 'react-dom/client'
import { followNode } from './live/roll.ts'
import { finishSignIn } from './live/sign-in.ts'
import { App } from './shell/app.tsx'
import { listenToKeys } from './shell/keyboard.tsx'

// Do not use a top-level `await`: the scripts that load on demand import this script, and would
// wait for it.
void finishSignIn().then((leaves) => {
  if (leaves) return
  void followNode()
  listenToKeys()
  createRoot(document.querySelector('#root') as Element).render(<App />)
})
