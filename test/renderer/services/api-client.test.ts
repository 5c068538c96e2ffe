import { expect, it } from 'vitest'
import { CLUSTER_HEADER } from '#app/api/common/cluster-key'
import { createApiClient } from '#renderer/services/connection/api-client'

it.each(['cluster-7', undefined])('names the shown cluster only if there is one: %s', async (key) => {
  let header: string | null = ''
  const client = createApiClient(
    (_address, init) => {
      header = new Headers(init?.headers).get(CLUSTER_HEADER)
      return Promise.reject(new Error('No program.'))
    },
    () => key,
  )
  await expect(client.system.info.query()).rejects.toThrow('No program.')
  expect(header).toBe(key ?? null)
})
