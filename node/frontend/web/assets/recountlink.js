// Takes this browser's proofs from the voting site to the recount page, whose origin cannot read
// them. They travel in the URL's fragment, which no server receives.
import { savedProofs } from './proofstore.js';

const link = new URLSearchParams(location.hash.slice(1));
for (const [, proof] of savedProofs()) link.append('proof', JSON.stringify({ ...proof, genesis: undefined }));

const page = /** @type {HTMLAnchorElement} */ (document.querySelector('a[data-recount]'));
location.replace(`${page.href}#${link}`);
