import { serve } from './hub.ts'

self.addEventListener('connect', (event) => {
  for (const port of (event as MessageEvent).ports) serve(port)
})
