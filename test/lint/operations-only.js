/** The methods of the client that change a cluster and have an operation with checks, by the part of the client. */
const changingMethods = {
  kv: /^(put|batch(Put|Delete)|delete|compareAndSet)/,
  tables: /^(create|drop)$/,
  vectors: /^(create|drop|put|delete)$/,
  regions: /^(create|drop|split|merge|setStores|planTransfer|transferLeadership|cancelJob)$/,
  scheduling: /^configure$/,
  transactions: /^forceResolve$/,
}

/** Keeps the window, the commands, stepping and the library from changing a cluster past `tools/operations`. */
export default {
  meta: {
    type: 'problem',
    messages: { bypass: '{{name}} skips the checks of its operation. Call the one in src-main/tools/operations.' },
  },
  create: (context) => ({
    'CallExpression > MemberExpression.callee'({ object, property }) {
      const part = object.type === 'MemberExpression' ? object.property.name : object.name
      // The API's context has services with the same names.
      if (object.object?.name === 'ctx' || !Object.hasOwn(changingMethods, part)) return
      if (changingMethods[part].test(property.name))
        context.report({ node: property, messageId: 'bypass', data: { name: `${part}.${property.name}` } })
    },
  }),
}
