// Package ranked counts ranked-choice ballots, by instant runoff (IRV) for one seat, or by the
// single transferable vote (STV) as used in Scottish council elections. The result depends only on
// the rankings. All arithmetic uses integers, so every machine computes the same votes to the last
// decimal place.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with ranked.go for the input and the result, and count.go for the rounds.
//
// # Rankings
//
// A ranking lists candidates, most preferred first. It may be partial, and an empty ranking is a
// blank vote. Equal ranks cannot be expressed, and [Count] rejects a ranking that repeats a
// candidate.
//
// # Instant runoff
//
// Each ballot counts for its highest-ranked continuing candidate. A candidate with more than half
// of these votes is elected. Until then, each round excludes the one candidate with the fewest
// votes; there is no batch elimination. Ballots that rank no continuing candidate are exhausted,
// and do not count toward the majority.
//
// # Scottish STV
//
// The count follows rules 45 to 52 in schedule 1 to the Scottish Local Government Elections Order
// 2007 (rules 46 to 53 in the 2011 order). The method is also known as weighted inclusive Gregory.
//
//   - The quota (Droop quota) is the number of valid ballots divided by the number of seats plus
//     one, rounded down, plus one. A candidate who reaches it is elected and receives no further
//     votes.
//   - An elected candidate's votes above the quota are the surplus. All of the candidate's ballots
//     move to their next continuing preference, each at its value times the surplus divided by the
//     candidate's votes, truncated to five decimal places. Each round transfers one surplus, the
//     largest first.
//   - If there is no surplus, the candidate with the fewest votes is excluded, and those ballots
//     move at their current value.
//   - Once the continuing candidates do not outnumber the vacant seats, they are all elected. If an
//     exclusion causes this, its votes are still transferred, as in the counts that councils
//     publish. That does not affect who is elected.
//
// # Ties
//
// Both methods break ties in the same way. Among tied candidates, the one with the fewest votes in
// the latest round in which they differed is excluded. For a surplus, the one with the most goes
// first. If several are still tied, earlier rounds decide between them. Candidates who were tied in
// every round need a lot. [Count] never draws lots: it stops and reports the tie in [Result.Open].
// Given the drawn order in [Election.Lots], it continues reproducibly. A single order of all
// candidates, drawn before the count, settles every tie.
//
// Candidates with no votes need no lot if all of them will be excluded, because their order makes
// no difference.
package ranked
