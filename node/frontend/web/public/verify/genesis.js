// Reads a genesis document as docs/design/formats.md describes it, and as package ledger does in Go.
import { hex, unhex, utf8 } from '../assets/bytes.js';
import { Point, sha256 } from '../assets/noble.js';
import { must, originOf, textOf } from '../assets/form.js';

const greatest = { document: 262_144, name: 128, members: 1024, record: 61_440, strength: 10, originBits: 48, hops: 16 };

// readGenesis reads a genesis document. It refuses what others might read in another way.
export function readGenesis(raw) {
  must(raw.length <= greatest.document);
  const fields = parseStrictly(textOf(raw));
  must(fields instanceof Map);
  const taken = new Set(['pyvnode_genesis']);
  // field returns a field, or what stands for it if it is left out.
  const field = (name, otherwise, allowed) => {
    taken.add(name);
    const value = fields.has(name) ? fields.get(name) : otherwise;
    must(allowed(value));
    return value;
  };
  must(fields.get('pyvnode_genesis') === 1);
  const open = field('open', false, (value) => typeof value === 'boolean');
  const members = origins(field('members', [], Array.isArray));
  const cosigners = origins(field('cosigners', [], Array.isArray));
  const quorum = field('quorum', 0, Number.isInteger);
  must(cosigners.length === 0 ? quorum === 0 : 2 * quorum > cosigners.length && quorum <= cosigners.length);
  must(open ? members.length === 0 : members.length > 0 && cosigners.every((o) => members.includes(o)));
  const genesis = {
    network: hex(sha256(raw)),
    name: field('name', '', (value) => typeof value === 'string' && value !== '' && utf8(value).length <= greatest.name),
    open, members, cosigners, quorum,
    parties: partiesOf(field('parties', new Map(), (value) => value instanceof Map), [...members, ...cosigners]),
    originBits: field('origin_bits', 0, from0to(open ? greatest.originBits : 0)),
    recordLimit: field('max_record', 0, from0to(greatest.record)) || greatest.record,
    strength: field('strength', 0, from0to(greatest.strength)),
    kindStrength: field('kind_strength', new Map(), (value) => value instanceof Map && [...value].every(([kind, n]) => isKind(kind) && from0to(greatest.strength)(n))),
    privateKinds: field('private_kinds', [], (value) => Array.isArray(value) && value.every(isKind) && distinct(value)),
  };
  field('private', false, (value) => value === false || (value === true && !open));
  field('nonce', '', (value) => isHex(value, 32));
  field('max_hops', 0, from0to(greatest.hops));
  const predecessor = field('predecessor', undefined, (value) => value === undefined || isPredecessor(value))?.get('network');
  must([...fields.keys()].every((name) => taken.has(name)));
  return { ...genesis, predecessor };
}

const distinct = (values) => new Set(values).size === values.length;
const from0to = (most) => (value) => Number.isInteger(value) && value >= 0 && value <= most;
const isHex = (value, digits) => typeof value === 'string' && value.length === digits && /^[0-9a-f]*$/.test(value);
const isHash = (value) => isHex(value, 64) && /[^0]/.test(value);
const isPredecessor = (value) => value instanceof Map && value.size === 2 && isHash(value.get('network')) && isHash(value.get('digest'));

// origins reads peer IDs of keys with which only their owners can sign.
function origins(ids) {
  const all = ids.map(originOf);
  must(all.length <= greatest.members && all.every(Boolean) && distinct(all));
  for (const origin of all) must(!Point.fromBytes(unhex(origin.slice(-64))).isSmallOrder());
  return all;
}

// partiesOf reads the names of parties, which have to show as they are.
function partiesOf(named, origins) {
  const parties = new Map([...named].map(([id, name]) => [originOf(id), name]));
  const unseen = /[\0-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;
  must(distinct([...parties.values()]));
  for (const [origin, name] of parties) {
    must(origins.includes(origin) && typeof name === 'string' && name !== '' && name.trim() === name && utf8(name).length <= greatest.name && !unseen.test(name));
  }
  return parties;
}

// parseStrictly reads JSON in which nothing is left to readers: no name twice, no null, no number but whole
// ones, and no half of a surrogate pair. Objects become maps. Nothing in a genesis document is deeper than
// two levels.
function parseStrictly(text) {
  let at = 0;
  const next = (form) => {
    form.lastIndex = at;
    const [found] = form.exec(text) ?? [];
    must(found !== undefined);
    at = form.lastIndex;
    return found;
  };
  const ahead = () => (next(/[ \t\r\n]*/y), text[at]);
  const sign = (allowed) => {
    const c = ahead();
    must(allowed.includes(c));
    at += 1;
    return c;
  };
  const list = (end, item) => {
    const items = [];
    if (ahead() === end) sign(end);
    else do items.push(item()); while (sign(`,${end}`) === ',');
    return items;
  };
  const string = () => {
    sign('"');
    const read = JSON.parse(`"${next(/(?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})*"/y)}`);
    must(!/\p{Surrogate}/u.test(read));
    return read;
  };
  const value = (depth) => {
    switch (ahead()) {
      case '"':
        return string();
      case 't':
      case 'f':
        return next(/true|false/y) === 'true';
      case '[':
        must(depth < 2);
        sign('[');
        return list(']', () => value(depth + 1));
      case '{': {
        must(depth < 2);
        sign('{');
        const pairs = list('}', () => [string(), sign(':') && value(depth + 1)]);
        must(distinct(pairs.map(([name]) => name)));
        return new Map(pairs);
      }
      default: {
        const number = next(/-?(?:0|[1-9]\d*)(?![\d.eE])/y);
        must(number !== '-0');
        return Number(number);
      }
    }
  };
  const read = value(0);
  next(/[ \t\r\n]*$/y);
  return read;
}
