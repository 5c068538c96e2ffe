/** The functions that also accept a string as their second argument, to pass on the words of another program. */
const ERROR_FACTORIES = new Set(['SandboxError', 'dingoError', 'callRefused'])

/** Refuses an error whose description is a string that we have written. */
export default {
  meta: {
    messages: {
      plain: 'Word this error with text(), or assert what cannot fail (docs/contributing/architecture.md, "Errors").',
    },
  },
  create(context) {
    const { sourceCode } = context

    function isOurString(node) {
      switch (node?.type) {
        case 'Literal':
          return typeof node.value === 'string' && node.value !== ''
        case 'TemplateLiteral':
        case 'BinaryExpression':
          return true
        case 'CallExpression':
          return node.callee.name === 'english' || node.callee.property?.name === 'join'
        case 'ConditionalExpression':
          return isOurString(node.consequent) || isOurString(node.alternate)
        case 'LogicalExpression':
          return isOurString(node.left) || isOurString(node.right)
        case 'ArrayExpression':
          return node.elements.some(isOurString)
        case 'Identifier':
          return holdsOurString(node)
        default:
          return false
      }
    }

    function holdsOurString(identifier) {
      let scope = sourceCode.getScope(identifier)
      while (scope && !scope.set.has(identifier.name)) scope = scope.upper
      const definition = scope?.set.get(identifier.name).defs[0]
      if (definition?.type !== 'Parameter') return isOurString(definition?.node.init)
      // A helper that accepts a string would hide its callers from this rule.
      const type = definition.name.typeAnnotation
      return type && /\bstring\b/.test(sourceCode.getText(type)) && !ERROR_FACTORIES.has(definition.node.id?.name)
    }

    function check({ callee, arguments: [, description] }) {
      if (ERROR_FACTORIES.has(callee.name) && isOurString(description))
        context.report({ node: description, messageId: 'plain' })
    }

    return { NewExpression: check, CallExpression: check }
  },
}
