// An ESLint rule for the methods of DOM objects, such as form.requestSubmit(). eslint-plugin-compat
// sees only globals, and misses many of their static members.
import data from '@mdn/browser-compat-data' with { type: 'json' };

/** @typedef {import('@mdn/browser-compat-data').Identifier} Feature */
/** @typedef {import('@mdn/browser-compat-data').BrowserName} Browser */

// Browsers hide these from pages served by plain HTTP, where voting must work too.
const secureOnly = ['subtle', 'randomUUID'];

/**
 * supported reports whether all browsers have a feature in their oldest supported version.
 * @param {Feature} feature
 * @param {Record<string, number>} oldest
 */
function supported(feature, oldest) {
  return Object.entries(oldest).every(([browser, version]) =>
    [feature.__compat?.support[/** @type {Browser} */ (browser)] ?? []].flat().some((since) =>
      !since.flags && !since.prefix && !since.alternative_name && parseFloat(String(since.version_added).replace('≤', '')) <= version));
}

/**
 * browserMembers returns the rule. It knows no types, so it reports a call if no interface supports
 * a method of that name, unless the file defines the name. Its options are names to allow.
 * @param {Record<string, number>} oldest versions by browser
 * @returns {import('eslint').Rule.RuleModule}
 */
export function browserMembers(oldest) {
  /** @type {Map<string, boolean>} */
  const usable = new Map();
  const { builtins } = data.javascript;
  for (const members of [data.api, builtins, builtins.Intl].flatMap(Object.values)) {
    for (const [name, feature] of Object.entries(members)) {
      const plain = name.replace(/_static$/, '');
      usable.set(plain, usable.get(plain) || supported(/** @type {Feature} */ (feature), oldest));
    }
  }
  return {
    meta: { schema: { type: 'array', items: { type: 'string' } } },
    create(context) {
      const allowed = new Set(context.options);
      /** @type {import('estree').Identifier[]} */
      const calls = [];
      /** @param {import('estree').Property | import('estree').MethodDefinition} node */
      const define = ({ key }) => key.type === 'Identifier' && allowed.add(key.name);
      return {
        'ObjectExpression > Property': define,
        MethodDefinition: define,
        MemberExpression({ object, property, computed, parent }) {
          if (computed || property.type !== 'Identifier') return;
          const asStatic = object.type === 'Identifier' && data.api[object.name]?.[`${property.name}_static`];
          if (asStatic && !supported(asStatic, oldest)) {
            context.report({ node: property, message: `${object.name}.${property.name} is missing in a supported browser` });
          } else if (secureOnly.includes(property.name) && !allowed.has(property.name)) {
            context.report({ node: property, message: `${property.name} is missing on plain HTTP` });
          } else if (parent.type === 'CallExpression' && parent.callee.range?.[1] === property.range?.[1]) {
            calls.push(property);
          }
        },
        'Program:exit'() {
          for (const node of calls.filter(({ name }) => usable.get(name) === false && !allowed.has(name))) {
            context.report({ node, message: `${node.name}() is missing in a supported browser` });
          }
        },
      };
    },
  };
}
