// Package founding lets parties found a network together, before they share a ledger. The genesis
// document names every party and never changes, so each party's key must reach the founder first.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with invitation.go; guest.go and founder.go are the two sides of the protocol.
//
// The founder names the parties and gives each an invitation: a text with the founding node's ID
// and addresses and the invited party's name. The guest's node answers over libp2p, so each side
// learns the other's key. An attacker who altered the invitation in transit could act as a man in
// the middle, so both sides show a [Phrase], a short authentication string that two people compare
// by phone. Once all parties are verified, the founder creates the network, and the guests fetch
// the genesis document and everyone's addresses from it.
//
// A guest that has answered waits: see waiting.go. It can withdraw its answer until the inviting party
// has used it: see withdrawal.go.
//
// # The phrase
//
// Four words carry 32 bits. That suffices only because an attacker cannot search for keys that give
// matching phrases. The guest first commits to a nonce, the founder then sends its own, and the
// guest opens its commitment. The phrase is derived from both nonces and both keys. A man in the
// middle must fix at least one nonce before learning the phrase on the other side, so each attempt
// succeeds with probability 2^-32. The founder allows [maxTries] attempts per invitation, and the
// guest tries only when its user asks.
package founding
