// What entries, receipts and genesis documents are written in.

// must fails if something does not hold. The values are for people, such as the line of a receipt.
export function must(holds, values) {
  if (!holds) throw Object.assign(new Error('it does not hold'), { values });
}

// textOf reads UTF-8. A byte order mark stays: none of the forms has one.
export const textOf = (raw) => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(raw);

// unbase64 reads base64, of which there is one form.
export function unbase64(text) {
  const raw = atob(text);
  must(btoa(raw) === text);
  return Uint8Array.from(raw, (c) => c.charCodeAt(0));
}

const alphabet = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
const keyPrefix = '002408011220'; // of the binary peer ID of an Ed25519 key

// peerID returns what an origin is called: base58 of its binary peer ID, which is given in hex.
export function peerID(origin) {
  let text = '';
  for (let n = BigInt(`0x${origin}`); n > 0n; n /= 58n) text = alphabet[Number(n % 58n)] + text;
  return `1${text}`; // for the zero byte
}

// originOf reads a peer ID. Whatever is no Ed25519 key is undefined.
export function originOf(id) {
  if (typeof id !== 'string' || !/^1[1-9A-HJ-NP-Za-km-z]{51}$/.test(id)) return undefined;
  const origin = [...id].reduce((n, c) => n * 58n + BigInt(alphabet.indexOf(c)), 0n).toString(16).padStart(76, '0');
  return isOrigin(origin) && peerID(origin) === id ? origin : undefined;
}

export const isOrigin = (origin) => origin.length === 76 && origin.startsWith(keyPrefix);
export const isKind = (kind) => typeof kind === 'string' && /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/.test(kind);
