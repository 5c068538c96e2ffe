import { normalize } from 'node:path'
import { expect, it } from 'vitest'
import { programName } from '#app/session/common/program-name'

it.each([
  ['dingo-sandbox', {}, '/home/ada/sandbox', '/home/ada/sandbox'],
  ['npx .', { npm_command: 'exec' }, '/home/ada/sandbox', '/home/ada/sandbox'],
  ['npx .', { npm_lifecycle_script: 'node src-main/app/launcher/start.mjs' }, '/home/ada/sandbox', '/home/ada/sandbox'],
  ['dingo-sandbox', { npm_lifecycle_script: 'dingo-sandbox cluster' }, '/home/ada/sandbox', '/home/ada/app'],
  ['npx /home/ada/sandbox', { npm_command: 'exec' }, '/home/ada/sandbox', '/home/ada/engine'],
  [
    'npx dingodb-store-sandbox',
    { npm_command: 'exec' },
    normalize('/home/ada/.npm/_npx/1/node_modules/dingodb-store-sandbox'),
    '/home/ada/engine',
  ],
])('names the program %s in commands to copy', (name, environment, folder, current) => {
  expect(programName(environment, folder, current)).toBe(name)
})
