import { createRoot } from 'react-dom/client'
import { followNode } from './live/roll.ts'
import { App } from './shell/app.tsx'
import { listenToKeys } from './shell/keyboard.tsx'

followNode()
listenToKeys()
createRoot(document.querySelector('#root') as Element).render(<App />)
