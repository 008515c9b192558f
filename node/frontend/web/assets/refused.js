/** Refused is a refusal by the node or by this page. Its message is the key of a text. */
export class Refused extends Error {}
