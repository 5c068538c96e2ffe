import { expect, it } from 'vitest'
import { transformer } from '#app/api/common/transformer'
import { createApiClient } from '#renderer/services/connection/api-client'

it('answers other calls while an export waits', async () => {
  const client = createApiClient(
    (address) =>
      String(address).includes('exportRows')
        ? new Promise(() => undefined)
        : Promise.resolve(Response.json([{ result: { data: transformer.serialize(null) } }])),
    () => undefined,
  )
  void client.keyspace.exportRows.query({ tableId: 1, format: 'csv' })
  expect(await client.keyspace.waitReason.query()).toBeNull()
})
