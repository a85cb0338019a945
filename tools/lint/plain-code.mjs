// The lint rule for "one statement, one step". It rejects constructs whose only use is to fit more on a line.

/** Whether the value of the expression is discarded: it is a statement, or a step in the header of a `for` loop. */
function isStep(node) {
  const { parent } = node;
  if (parent.type === 'SequenceExpression') return isStep(parent);
  if (parent.type === 'ForStatement') return parent.test !== node;
  return parent.type === 'ExpressionStatement';
}

/** Whether the node lists its elements one by one, as `[x, y]` does and `[...list]` does not. */
function isTuple(node) {
  if (node?.type === 'TSAsExpression') return isTuple(node.expression);
  return node?.type === 'ArrayExpression' && node.elements.every((element) => element?.type !== 'SpreadElement');
}

/** Whether a value of `[a, b] = [x, y]` reads an earlier target, so that separate assignments would differ. */
function isSwap({ left, right }, sourceCode) {
  const tokensOf = (node) => (node ? sourceCode.getTokens(node).map(({ value }) => value) : []);
  const textOf = (node) => ` ${tokensOf(node).join(' ')} `;
  const values = (right.expression ?? right).elements.map(textOf);
  return left.elements.some((target, index) => values.slice(index + 1).some((value) => value.includes(textOf(target))));
}

export const oneStep = {
  create(context) {
    const report = (node, message) => context.report({ node, message });
    return {
      'SpreadElement > :matches(ObjectExpression, ArrayExpression)'(node) {
        report(node, 'List the items instead of spreading a literal, and let the formatter break the line.');
      },
      VariableDeclarator(node) {
        if (node.id.type === 'ArrayPattern' && isTuple(node.init)) report(node, 'Declare each variable by itself.');
      },
      AssignmentExpression(node) {
        if (!isStep(node)) {
          report(node, 'Make this assignment a statement of its own.');
        } else if (node.left.type === 'ArrayPattern' && isTuple(node.right) && !isSwap(node, context.sourceCode)) {
          report(node, 'Assign each variable by itself. This form is only for swaps.');
        }
      },
      SequenceExpression(node) {
        if (node.parent.type !== 'ForStatement') report(node, 'Use statements instead of the comma operator.');
      },
    };
  },
};
