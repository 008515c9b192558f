// Package election counts ballots deterministically. Any two nodes with the same entries compute
// the same result, byte for byte, and exactly one verdict for every event.
//
// Start with definition.go for a ballot, and then tally.go, which has the steps of a count.
// Comments cite the numbered rules of the specification in docs/design/spec.
//
// # How an election runs
//
// A registrar defines a ballot, registers voters and opens it. Each registration specifies who acts
// for the voter: a card, which is a signing credential whose statements count in whichever log
// carries them, or a desk (polling station), whose events count in its own log. To end the ballot,
// the registrar announces the closing, the desks shut, each cosigner publishes a view of what it
// has seen, and the registrar writes the close. The result is computed from the causal past of the
// close, which every node that has the close also has.
//
// # Summary of the rules
//
//   - Authorization comes first. An unauthorized event gets a verdict and has no other effect.
//   - The order of the registrar's log alone decides who is registered, so there are no races. The
//     registrations before the opening form the roll. After the opening, the registrar cannot
//     revoke anything.
//   - A voter can hold proxy votes, up to the ballot's limit. Proxies are fixed before the opening.
//   - An event counts if it is backed in time: only a cosigner's citations up to and including its
//     view of the closing are considered.
//   - Among a card's statements the one with the highest number wins, and among a desk's events for
//     a voter the last one. Two different votes with the same number are an equivocation and annul
//     each other.
//   - If a log forks, only one branch counts, or neither if both are backed in time. Without
//     cosigners, only the entries before the first fork count, and the result rests on one party's
//     word.
//   - Every event has exactly one verdict and the sums must add up. Both invariants are checked.
//   - In a sealed (secret) ballot, the close fixes the homomorphic sum of the encrypted votes, and
//     the result is known once the trustees have decrypted it. No other rule depends on the content
//     of a vote.
//
// # Implementation
//
// [Decode] decodes a single record without context. [Events] stores the decoded events of all
// ballots compactly. A tally counts one ballot over a domain (a set of entries) in layers: the
// backed entries, the registrar's branch, the walk along that branch, the entries that are in time,
// and finally the state of each registration and voter. [CountAt] does this for the causal past of
// an entry and [Count] for any domain. Both work on a snapshot of the events, so they do not block
// other work. [Live] maintains the sums incrementally: a new entry recounts only the registrations
// whose votes it adds or backs. A change to a lower layer triggers a full recount.
//
// This package is internal to pyvnode, except for the names that docs/reference/api.md lists.
package election
