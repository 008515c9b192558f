// The tracking code: the short form of a secret vote's tracker. Package sealed does the same in Go.
import { element } from './elements.js';

const base64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const base32 = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'; // Crockford's, as on voting cards
const codeLength = 20; // 100 bits
const prefixLength = 17; // characters of a full tracker that hold as many bits

/**
 * trackingCode returns the first 100 bits of a tracker as 20 characters.
 * @param {string} tracker
 * @returns {string}
 */
export function trackingCode(tracker) {
  const bits = [...tracker].map((c) => base64.indexOf(c).toString(2).padStart(6, '0')).join('');
  return Array.from({ length: codeLength }, (_, i) => base32[parseInt(bits.slice(5 * i, 5 * i + 5), 2)]).join('');
}

/**
 * parseTrackingCode reads a tracking code as people write it. It returns undefined for any other text.
 * @param {string} text
 * @returns {string | undefined}
 */
export function parseTrackingCode(text) {
  const typed = text.replace(/[\s\p{Dash}]/gu, '');
  if (typed.length !== codeLength || !/^[0-9A-TV-Za-tv-z]+$/.test(typed)) return undefined;
  return typed.toUpperCase().replace(/O/g, '0').replace(/[IL]/g, '1');
}

/**
 * matchesTracker reports whether a voter's note names a tracker. It returns undefined if the note is too short to tell.
 * @param {string} note a tracking code, or the full tracker or its beginning
 * @param {string} tracker
 * @returns {boolean | undefined}
 */
export function matchesTracker(note, tracker) {
  if (parseTrackingCode(note) === trackingCode(tracker)) return true;
  const prefix = note.replace(/[\s=]/g, '');
  if (prefix.length >= prefixLength && tracker.startsWith(prefix)) return true;
  return prefix.replace(/\p{Dash}/gu, '').length < codeLength ? undefined : false;
}

/**
 * showTracker returns a tracker's tracking code in five groups of four, which sets it apart from a card's code.
 * @param {string} tracker
 * @returns {HTMLElement}
 */
export const showTracker = (tracker) => element('code', { class: 'tracking' }, trackingCode(tracker).replace(/(.{4})(?=.)/g, '$1 '));
