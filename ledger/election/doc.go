// Package election counts ballots deterministically. Any two nodes with the same entries compute
// the same result, byte for byte, and exactly one verdict for every event.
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
// # Files
//
//	event.go, decode.go, fields.go        decoding records
//	definition.go, payload.go             ballots and registrations; encoding records
//	explanation.go                        texts and links that explain a ballot
//	statement.go, code.go, choices.go     card statements, codes and choices
//	events.go, numbers.go, packed.go      compact event storage
//	original.go                           votes by original clients
//	descendants.go                        descendants of definitions and closings
//	signatures.go, labels.go              card signatures; redundant labels in votes
//	sealed.go                             sealed ballots
//	cryptocache.go                        cache of verified keys and proofs
//	decryption.go                         decrypting the tally
//	shares.go                             which partial decryptions count
//	proved.go                             whether the totals are proved
//	tally.go                              the layers of a count
//	walk.go                               the registrar's log
//	proxies.go                            proxy votes
//	rights.go                             authorization
//	eligibility.go, precedence.go         a registration's eligible events, and which one wins
//	voters.go, totals.go                  voters and sums
//	outcome.go                            outcomes, and whether doubtful voters could have changed them
//	doubtful.go                           the same analysis for each option
//	ties.go, decision.go                  the outcome once ties are settled; lots and casting votes
//	meeting.go                            meetings and items: their fields and records
//	attendance.go, meetinglog.go          who is present at a meeting, and which items are valid
//	wording.go, proceedings.go            a motion's text and amount; amendments and repeated votes
//	tellers.go                            items that are voted on by hands or on paper
//	gap.go                                the notice that a restored node may have lost votes
//	statutes.go                           rules versions; motions, majorities and turnout
//	ranking.go                            ranked questions, which package ranked counts
//	verdicts.go, fate.go, summary.go      verdicts, and the details reported with the sums
//	result.go                             the result of a count
//	count.go, live.go, incremental.go     full and incremental counts
//	subjects.go                           selected verdicts without a full scan
//	card.go, cardstate.go                 cards and their state
//	document.go, certificate.go           the result document and its certificate
//	minutes.go, summarise.go              the summary of a meeting or ballot, and computing it
//	summarycertificate.go                 the certificate of a summary
//	catalogue.go                          the catalogue of verdicts
package election
