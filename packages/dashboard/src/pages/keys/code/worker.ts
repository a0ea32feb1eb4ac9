import { checked, type Edited } from '../../../model/syntax.ts'

addEventListener('message', ({ data }: MessageEvent<Edited>) => postMessage(checked(data)))
