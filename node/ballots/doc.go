// Package ballots is what officers, desks and voters do in elections, and what can be asked about
// them.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Elections] is the whole of it. The rules of counting are in package ledger/election, and this package
// decides nothing about them: it refuses beforehand, in words, what the count would refuse. Does a
// vote count? See ledger/election; story.go shows the verdict.
//
// # Files
//
//	elections.go           questions, acts and answers
//	draft.go, choosing.go  a ballot as an officer writes it; what was chosen, as people read it
//	amending.go            a ballot that takes the place of one that is not open
//	changes.go             what is different between the two
//	motion.go              the answers of a motion: roles, defaults, and detecting a reversed order
//	motionwords.go         the words by which answers are recognised
//	labels.go              comparing labels
//	schedule.go            parsing and validating a ballot's times
//	figures.go             the shares and the turnout that decide a question
//	timing.go              the planned end, and moving it
//	attending.go           what a node does by itself, because its officers decided it before
//	rules.go               by which rules a new ballot is counted
//	sealed.go              who keeps the votes of a secret ballot so, and how far they are
//	trustees.go            what officers of trustees decide; package trustee does the rest
//	exposure.go            warnings that the totals of a secret ballot can reveal votes
//	outlook.go             whether the count can still refuse a vote
//	order.go               the order in which registrations are published
//	keyparts.go            saving, restoring and destroying a trustee's part of the key
//	lostshares.go          reporting and warning of lost key shares
//	secrecy.go             what is said before its count is open; trackers, and the archive for programs of Belenios
//	office.go, closing.go  what officers write, and how a ballot ends
//	voting.go              votes, withdrawals and objections at a desk
//	voters.go, proxies.go  the voters of a ballot, and the votes that they hold for others
//	reading.go             how a ballot stands, and its result
//	story.go               the story of a voter, a registration or an event
//	events.go, tables.go   lists of a ballot, as answers and as files
//	strays.go              votes that belong to no ballot
package ballots
