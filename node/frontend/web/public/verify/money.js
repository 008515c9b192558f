// Formats the amounts in a book's records, which count the smallest unit of an asset.

const currenciesWithSymbols = ['GBP', 'EUR', 'USD']; // as in printed letters

/**
 * formatMoney writes an amount exactly, such as £500.00 for 50000 of GBP/2. It returns undefined without a valid asset.
 * @param {bigint} units
 * @param {unknown} asset its name and decimal places
 * @param {string} language
 * @returns {string | undefined}
 */
export function formatMoney(units, asset, language) {
  const [, name, decimals] = (typeof asset === 'string' && /^([A-Za-z0-9-]+)\/(\d)$/.exec(asset)) || [];
  if (!name) return undefined;

  const places = Number(decimals);
  const hasSymbol = currenciesWithSymbols.includes(name);
  const format = new Intl.NumberFormat(`${language}-u-nu-latn`, {
    ...(hasSymbol ? { style: 'currency', currency: name } : {}),
    minimumFractionDigits: places,
    maximumFractionDigits: places,
  });

  // Only the whole part goes through the formatter, because a double would round large amounts.
  const size = units < 0n ? -units : units;
  const scale = 10n ** BigInt(places);
  const fraction = String(size % scale).padStart(places, '0');
  const parts = format.formatToParts(size / scale).map(({ type, value }) => (type === 'fraction' ? fraction : value));
  return `${units < 0n ? '−' : ''}${parts.join('')}${hasSymbol ? '' : ` ${name}`}`;
}
