// Package election counts ballots. Everybody who holds the same entries comes to the same result,
// byte for byte, and to exactly one verdict for every event.
//
// # The domain
//
// A registrar defines a ballot, registers voters and opens it. A registration says who acts for a
// voter: a card, whose signed statements count from whatever log carries them, or a desk, whose
// events count in its own log. The registrar announces the closing, desks shut, cosigners say in a
// view what they had seen, and the registrar closes the ballot. The result is that of the past of
// the close, which all who hold the close hold too.
//
// # The rules in short
//
//   - Rights first. What an origin or a key has no right to gets its verdict and changes nothing for anyone.
//   - One log decides who is registered, in its order, so nothing about it is a race. What was registered before the
//     opening is the roll. After it the registrar can take nothing away.
//   - A voter can hold the votes of others, as many as the ballot allows. Who does is settled before the opening.
//   - An event counts if it is backed by citations in time: those of a cosigner's entries up to and with its view of
//     the closing.
//   - Of a card's statements the one with the highest number holds, of a desk's events for a voter the last. Two
//     different votes with one number annul each other.
//   - Where a log forks, what counts is on one branch, or neither if both are backed in time. Where nobody cosigns,
//     what stands before the first fork counts, and the result is one party's word.
//   - Every event has one verdict, the sums must come out, and both are checked.
//   - Of a sealed ballot the close fixes the sum of the encrypted votes, and what it says is known once its trustees
//     have opened it. No other rule looks into a vote.
//
// # How it is counted
//
// [Decode] says what a record says, whatever else there is. [Events] keep that in little room, for
// all ballots. A tally counts one ballot in a domain, in layers: what is backed; the registrar's
// branch; the walk over it; what is in time; what becomes of each registration and its voter.
// [CountAt] does that for the past of an entry, and [Count] for all that is held: both from a
// snapshot of the events, so that nobody else waits. [Live] keeps the sums up to date: an entry makes
// the registrations be counted again whose votes it brings or makes backed. Where layers below
// change, all is counted anew.
//
// # Files
//
//	event.go, decode.go, fields.go       what a record says
//	definition.go, payload.go            ballots and registrations; payloads of all records
//	statement.go, code.go, choices.go    what a card signs, codes, and choices
//	events.go, numbers.go, packed.go     the events of a graph
//	original.go                          votes as programs of the original make them
//	followers.go                         what has definitions and closings in its past
//	signatures.go, labels.go             signatures of cards; what votes say beside
//	sealed.go                            what sealed ballots have besides
//	curve.go                             their keys and proofs, each checked once
//	opening.go                           opening their count
//	tally.go                             the layers of a count
//	walk.go                              the registrar's log
//	proxies.go                           votes that voters hold for others
//	rights.go                            who may do what
//	taking.go, holding.go                which events of a registration take part, and which holds
//	voting.go, totals.go                 voters and sums
//	outcome.go                           what the sums decide, and whether doubtful voters could have turned it
//	doubtful.go                          the options whose own outcome they could have changed
//	statutes.go                          versions of the rules; motions, majorities and turnouts
//	ranking.go                           questions whose options are ranked; package ranked counts them
//	verdicts.go, fate.go, summary.go     every event's verdict, and what belongs beside the sums
//	result.go                            what a count gives
//	count.go, live.go, arriving.go       counts of a past, and of a domain that grows
//	subjects.go                          some verdicts without a look at all events
//	card.go, cardstate.go                how a card stands
//	document.go, certificate.go          the result document, and who vouches for it
//	words.go                             the catalogue of verdicts
package election
