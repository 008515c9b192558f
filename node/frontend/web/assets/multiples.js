// Many products of a few points, faster than noble.js makes them one by one. A point has the extended coordinates
// x, y, z and t, modulo p and of either sign; for the formulas see RFC 8032 §5.1.4.
import { Point } from './noble.js';

const { p, d, n: order } = Point.CURVE();
const width = 7n; // bits of a number for which a table has one row
const last = 2n ** width - 1n;
const neutral = { x: 0n, y: 1n, z: 1n, t: 0n };

// prepared returns what add needs of a point that is added often.
const prepared = ({ x, y, z, t }) => ({ difference: y - x, sum: y + x, dt: (2n * d * t) % p, zz: 2n * z });

function add(to, step) {
  const a = ((to.y - to.x) * step.difference) % p;
  const b = ((to.y + to.x) * step.sum) % p;
  const c = (to.t * step.dt) % p;
  const e = (to.z * step.zz) % p;
  const [f, g, h, i] = [b - a, e - c, e + c, b + a];
  return { x: (f * g) % p, y: (h * i) % p, z: (g * h) % p, t: (f * i) % p };
}

// tableOf returns the multiples of a point that products are sums of: a row has 0 to 127 times its first one,
// and begins the next with 128 times it.
export function tableOf({ X, Y, Z, T }) {
  const rows = [];
  for (let first = { x: X, y: Y, z: Z, t: T }, left = order; left > 0n; left >>= width) {
    const multiples = [neutral];
    for (const step = prepared(first); multiples.length <= last + 1n; ) multiples.push(add(multiples[multiples.length - 1], step));
    first = multiples.pop();
    rows.push(multiples.map(prepared));
  }
  return rows;
}

// sumOf returns the sum of some products, each of the point of a table and a number less than the order.
export function sumOf(...products) {
  let point = neutral;
  for (const [table, n] of products) {
    let rest = n;
    for (const row of table) {
      point = add(point, row[rest & last]);
      rest >>= width;
    }
  }
  return point;
}

// written returns points as the specification of Belenios writes them: the hex digits of their bytes from the
// last to the first. All of them take one inversion, which costs as much as a hundred products.
export function written(points) {
  const before = [1n]; // products of the z of all points before one
  for (const { z } of points) before.push((before[before.length - 1] * z) % p);
  let inverse = 1n; // of the product of all, which is its power of p - 2
  for (const bit of (p - 2n).toString(2)) inverse = (inverse * inverse * (bit === '1' ? before[before.length - 1] : 1n)) % p;
  const texts = [];
  for (let i = points.length - 1; i >= 0; i--) {
    const { x, y, z } = points[i];
    const [affineX, affineY] = [x, y].map((part) => ((((part * inverse) % p) * before[i]) % p + p) % p);
    texts[i] = (affineY | ((affineX & 1n) << 255n)).toString(16).padStart(64, '0');
    inverse = (inverse * z) % p;
  }
  return texts;
}
