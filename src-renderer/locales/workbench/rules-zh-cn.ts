/** The rules of raw engines (src-main/tools/workbench/conformance), by their English titles. */
export const rulesZhCN: Readonly<Record<string, string>> = {
  'keeps all data after it was closed and reopened': '关闭并重新打开后保留全部数据',
  'keeps flushed data after a close without flush': '关闭时不刷盘，也会保留已刷盘的数据',
  'describes its files before and after it was reopened, if it has describeFiles':
    '如果有 describeFiles 方法，则在重新打开前后都能描述其文件',
  'closes the engine while iterators and snapshots are open, even during reads':
    '即使迭代器和快照未关闭、读取尚未结束，也能关闭',
  'completes running calls before the engine closes': '关闭之前完成正在进行的调用',
  'closes without an error under continuous load': '在持续负载下也能正常关闭',
  'iterates in order of unsigned bytes, with prefixes first': '按无符号字节的顺序遍历，前缀在前',
  'returns no entries when it iterates over an empty engine': '遍历空引擎时不返回任何条目',
  'iterates only over the keys of a range, in both directions': '正序和倒序都只遍历范围内的 key',
  'iterates over all keys with a prefix, including 0xff': '遍历具有某个前缀的所有 key，包括 0xff',
  'stops an iteration at its limit, in both directions': '正序和倒序都在达到数量上限时停止遍历',
  'iterates with empty values if only keys are requested': '只请求 key 时，遍历返回空值',
  'iterates forwards over 5000 entries of 10 bytes without gaps or duplicates':
    '正序遍历 5000 个 10 字节的条目，不遗漏也不重复',
  'iterates forwards over 200 entries of 40000 bytes without gaps or duplicates':
    '正序遍历 200 个 40000 字节的条目，不遗漏也不重复',
  'iterates backwards over 5000 entries of 10 bytes without gaps or duplicates':
    '倒序遍历 5000 个 10 字节的条目，不遗漏也不重复',
  'iterates backwards over 200 entries of 40000 bytes without gaps or duplicates':
    '倒序遍历 200 个 40000 字节的条目，不遗漏也不重复',
  'iterates over small entries that are followed by large ones': '能遍历先小后大的条目',
  'returns pages of at most 4 MiB or one entry, for any mix of sizes':
    '无论条目大小如何，每页最多 4 MiB 或只含一个条目',
  'limits pages correctly after large values were deleted or replaced by small ones':
    '删除大的值或换成小的值之后，仍正确限制每页大小',
  'omits only large values if an iteration skips them': '遍历跳过大的值时，只省略这些值',
  'seeks an iterator forward in both directions, within its range and snapshot':
    '迭代器在正序和倒序中都能向前跳转，且不超出范围和快照',
  'returns each entry once when an iterator reads single entries and pages':
    '迭代器混合读取单个条目和整页时，每个条目只返回一次',
  'iterates over the state at its creation, despite later writes': '遍历的是创建迭代器时的状态，不受之后写入的影响',
  'estimates the size of a range after a flush': '刷盘后估算范围的大小',
  'has its data on disk after a flush': '刷盘之后数据在磁盘上',
  'keeps all data during a compaction': '压实期间保留全部数据',
  'keeps snapshots of all families unchanged by later writes': '所有列族的快照不受之后写入的影响',
  'reads each key from the correct state, from a snapshot and the engine in any order':
    '以任意顺序从快照和引擎读取，每个 key 都来自正确的状态',
  'reads the state of each of many snapshots': '存在多个快照时，能读取每个快照的状态',
  'iterates over a complete snapshot while all data is replaced': '替换全部数据的同时，能遍历完整的快照',
  'returns the value of a written key, and undefined for other keys': '返回已写入 key 的值，其他 key 返回 undefined',
  'replaces and deletes stored values': '能替换和删除已存储的值',
  'returns the value of the last write, however often a key was read before':
    '无论之前读取过多少次，都返回最后一次写入的值',
  'reads several keys in the requested order, including missing and repeated ones':
    '按请求的顺序读取多个 key，包括不存在和重复的 key',
  'distinguishes an empty value from a missing one': '区分空值和不存在的值',
  'stores a value of 1 MiB': '能存储 1 MiB 的值',
  'distinguishes the longest keys by their last byte': '能按最后一个字节区分最长的 key',
  'returns plain arrays that belong to the caller': '返回由调用方独占的普通数组',
  'copies keys and values of a write, including Buffers': '写入时复制 key 和值，包括 Buffer',
  'accepts keys and values that are parts of larger arrays': '接受作为较大数组一部分的 key 和值',
  'stores the same key separately in each column family': '在每个列族中分别存储同一个 key',
  'separates column families at their smallest and greatest keys': '列族之间在最小和最大的 key 处也互不干扰',
  'opens existing column families that were not requested, and creates new ones':
    '打开未请求的已有列族，并创建新的列族',
  'applies operations on one key in order': '按顺序执行对同一个 key 的操作',
  'applies a delete range to earlier operations of a batch, not to later ones':
    '范围删除只影响批次中在它之前的操作，不影响之后的操作',
  'writes a batch with several column families atomically': '原子地写入包含多个列族的批次',
  'shows concurrent readers all of a batch or nothing': '并发读取要么看到整个批次，要么完全看不到',
  'writes an empty batch, and the same batch twice': '能写入空批次，也能将同一批次写入两次',
  'applies many concurrent writes': '正确执行大量并发写入',
  'applies a write with sync, if it supports that': '如果支持同步写入，则能执行带 sync 的写入',
  'deletes the start of a delete range, but not its end': '范围删除包含起点，但不包含终点',
  'deletes all keys on the open side of a delete range without start or end':
    '范围删除没有起点或终点时，删除该侧的所有 key',
  'deletes nothing in an empty delete range': '空的删除范围不删除任何数据',
  'deletes all or nothing of a batch written at the same time as a delete range':
    '与范围删除同时写入的批次，要么全部删除，要么全部保留',
}
