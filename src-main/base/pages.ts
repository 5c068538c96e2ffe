// Long reads move pages of items, because each step of an asynchronous generator costs about as much as decoding a row.

/** A read that yields its items in pages. */
export type Pages<Item> = AsyncGenerator<readonly Item[], void, undefined>

/** Yields the items of pages one by one. */
export async function* itemsOf<Item>(pages: AsyncIterable<readonly Item[]>): AsyncGenerator<Item, void, undefined> {
  for await (const page of pages) for (const item of page) yield item
}
