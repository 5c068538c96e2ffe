/** Returns the items of a list that is written out, also before `as`, or undefined for any other expression. */
function writtenItems(node) {
  if (node?.type === 'TSAsExpression') return writtenItems(node.expression)
  if (node?.type !== 'ArrayExpression') return undefined
  return node.elements.some((item) => item?.type === 'SpreadElement') ? undefined : node.elements
}

/** Refuses `...{ a, b }`, `...[a, b]` and `const [a, b] = [x, y]`, which only save lines. A swap is allowed. */
export default {
  meta: {
    type: 'suggestion',
    schema: [],
    messages: {
      spread: 'Write these properties directly into the outer object.',
      items: 'Write these items directly into the outer list.',
      list: 'Give each variable its value in a statement of its own.',
    },
  },
  create(context) {
    /** Returns the tokens between spaces, so that `a` is not found in `data`. */
    const tokensOf = (node) => {
      const tokens = node ? context.sourceCode.getTokens(node) : []
      return ` ${tokens.map(({ value }) => value).join(' ')} `
    }
    const isSwap = (targets, values) =>
      targets.some((target, at) => values.slice(at + 1).some((value) => tokensOf(value).includes(tokensOf(target))))

    return {
      'ObjectExpression > SpreadElement > ObjectExpression'(node) {
        context.report({ node, messageId: 'spread' })
      },
      'SpreadElement > ArrayExpression'(node) {
        // Tests use this to keep an option beside its value, and the steps of a scene together.
        if (/[\\/]src-(?:main|renderer)[\\/]/.test(context.filename)) context.report({ node, messageId: 'items' })
      },
      'VariableDeclarator[id.type="ArrayPattern"]'(node) {
        if (writtenItems(node.init)) context.report({ node, messageId: 'list' })
      },
      'AssignmentExpression[left.type="ArrayPattern"]'(node) {
        const values = writtenItems(node.right)
        if (values && !isSwap(node.left.elements, values)) context.report({ node, messageId: 'list' })
      },
    }
  },
}
