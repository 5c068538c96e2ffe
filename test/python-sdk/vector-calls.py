"""Uses a cluster through DingoDB's Python SDK, and prints what it answered as JSON. Argument: the coordinators."""

import json
import sys

import dingosdk as sdk

SCHEMA = 2


def ok(answer):
    status, value = answer if isinstance(answer, tuple) else (answer, None)
    assert status.ok(), status.ToString()
    return value


def filled(target, **fields):
    for name, value in fields.items():
        setattr(target, name, value)
    return target


def scalar(kind, **field):
    return filled(sdk.ScalarValue(), type=kind, fields=[filled(sdk.ScalarField(), **field)])


def tag(name):
    return {"tag": scalar(sdk.Type.kSTRING, string_data=name)}


def point(x, id=0, scalars=None):
    vector = filled(sdk.Vector(sdk.ValueType.kFloat, 2), float_values=[x, 0])
    return filled(sdk.VectorWithId(id, vector), scalar_data=scalars or {})


def create(name, configure):
    creator = ok(client.NewVectorIndexCreator())
    creator.SetSchemaId(SCHEMA)
    creator.SetName(name)
    creator.SetReplicaNum(3)
    configure(creator)
    return ok(creator.Create())


def search(index, query, **fields):
    [result] = ok(vectors.SearchByIndexId(index, filled(sdk.SearchParam(), **fields), [query]))
    return [[each.vector_data.id, each.distance] for each in result.vector_datas]


def scan(index, start, end, count, **fields):
    param = filled(sdk.ScanQueryParam(), vector_id_start=start, vector_id_end=end, max_scan_count=count, **fields)
    return [each.id for each in ok(vectors.ScanQueryByIndexId(index, param)).vectors]


def flat_with_partitions(creator):
    creator.SetRangePartitions([5, 10, 20])
    creator.SetFlatParam(sdk.FlatParam(2, sdk.MetricType.kL2))


def hnsw_with_scalars(creator):
    creator.SetHnswParam(sdk.HnswParam(2, sdk.MetricType.kL2, 1000))
    creator.SetAutoIncrementStart(1)
    schema = sdk.VectorScalarSchema()
    schema.AddScalarColumn(sdk.VectorScalarColumnSchema("tag", sdk.Type.kSTRING, True))
    schema.AddScalarColumn(sdk.VectorScalarColumnSchema("n", sdk.Type.kINT64))
    creator.SetScalarSchema(schema)


client = ok(sdk.Client.BuildAndInitLog(sys.argv[1]))
vectors = ok(client.NewVectorClient())
seen = {}
flat = create("flat", flat_with_partitions)
# At once: version 0.1.0 does not retry calls to regions that are still being created.
ok(vectors.AddByIndexName(SCHEMA, "flat", [point(id, id) for id in (5, 10, 20)]))
seen["found by name"] = ok(client.GetVectorIndexId(SCHEMA, "flat")) == flat
seen["nearest"] = search(flat, point(9), topk=2)
queried = ok(vectors.BatchQueryByIndexId(flat, filled(sdk.QueryParam(), vector_ids=[10, 11]))).vectors
seen["queried"] = [[each.id, each.vector.float_values] for each in queried]
seen["borders"] = [ok(vectors.GetBorderByIndexId(flat, is_max)) for is_max in (False, True)]
seen["scans"] = [scan(flat, 5, 20, 2), scan(flat, 20, 5, 2, is_reverse=True)]
metrics = ok(vectors.GetIndexMetricsByIndexId(flat))
seen["metrics"] = [metrics.count, metrics.deleted_count, metrics.min_vector_id, metrics.max_vector_id]
seen["counts"] = [ok(vectors.CountByIndexId(flat, *ids)) for ids in ((0, 21), (21, 22), (5, 20))]
seen["deleted"] = sorted([each.vector_id, each.deleted] for each in ok(vectors.DeleteByIndexId(flat, [10, 11])))
seen["nearest after the delete"] = search(flat, point(9), topk=1)

hnsw = create("hnsw", hnsw_with_scalars)
rows = [point(n, 0, {**tag("ab"[n % 2]), "n": scalar(sdk.Type.kINT64, long_data=n)}) for n in range(1, 21)]
seen["generated ids"] = [each.id for each in ok(vectors.AddByIndexId(hnsw, rows))]
above_10 = json.dumps({"type": "comparator", "comparator": "gt", "attribute": "n", "value": 10, "value_type": "INT64"})
before = {"filter_source": sdk.FilterSource.kScalarFilter, "filter_type": sdk.FilterType.kQueryPre}
by_id = {"filter_source": sdk.FilterSource.kVectorIdFilter, "filter_type": sdk.FilterType.kQueryPre}
seen["pre-filter"] = search(hnsw, point(0), topk=1, langchain_expr_json=above_10, **before)
seen["post-filters"] = [search(hnsw, point(0), topk=k, langchain_expr_json=above_10) for k in (1, 2)]
seen["other ids"] = search(hnsw, point(0), topk=1, vector_ids=[1, 2], is_negation=True, **by_id)
seen["filtered scan"] = scan(hnsw, 1, 20, 3, use_scalar_filter=True, scalar_data=tag("a"))

[result] = ok(vectors.SearchByIndexName(SCHEMA, "java", filled(sdk.SearchParam(), topk=1, with_scalar_data=True), [point(0)]))
cells = {name: value.fields[0] for name, value in result.vector_datas[0].vector_data.scalar_data.items()}
seen["types of Java"] = [sorted(cells), cells["small"].long_data, cells["float"].double_data, cells["day"].string_data]

ok(client.DropVectorIndexById(flat))
ok(client.DropVectorIndexByName(SCHEMA, "hnsw"))
seen["found after the drop"] = [client.GetVectorIndexId(SCHEMA, name)[0].ok() for name in ("flat", "hnsw")]
print(json.dumps(seen))
