/** Returns the names of an object's own functions, and of the methods of its class. */
export function methodsOf(object: object): string[] {
  const prototype = Object.getPrototypeOf(object) as object | null
  const owners = prototype === null || Object.getPrototypeOf(prototype) === null ? [object] : [object, prototype]
  return owners.flatMap((owner) =>
    Object.getOwnPropertyNames(owner).filter(
      (name) => name !== 'constructor' && typeof Object.getOwnPropertyDescriptor(owner, name)?.value === 'function',
    ),
  )
}
