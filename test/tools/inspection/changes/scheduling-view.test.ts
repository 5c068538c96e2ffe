import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { NO_TABLES } from '../../../../src-main/tools/inspection/keys/key-view'
import { schedulingView } from '../../../../src-main/tools/inspection/changes/scheduling-view'
import { GetSchedulingResponseSchema } from '../../../../src-main/database/rpc/generated/sandbox/scheduling_pb'

it('has only the documented fields of a store, because "schedulers --json" prints the view', () => {
  const answer = create(GetSchedulingResponseSchema, { stores: [{ storeId: 20_001n, replicas: 2, leaders: 1 }] })
  expect(schedulingView(answer, NO_TABLES).stores).toEqual([{ storeId: 20_001, replicas: 2, isLeaving: false }])
})
