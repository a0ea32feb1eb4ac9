import { checked, type ValueEdit } from '../../../model/syntax.ts'

addEventListener('message', ({ data }: MessageEvent<ValueEdit>) => postMessage(checked(data)))
