// Package ballots implements the actions of officers, desks and voters in an election, and the
// queries about elections.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Elections] is the entry point. The counting rules live in package ledger/election. This package
// only anticipates them: it rejects, with an explanation, a record that the count would refuse.
// story.go reports the count's verdict on a vote.
//
// # Files
//
//	elections.go           the interface, with its requests and responses
//	draft.go, choices.go   a ballot as an officer writes it; the labels of a vote's choices
//	amend.go               replacing a ballot that is not open yet
//	changes.go             the differences between two versions of a ballot
//	motion.go              the answers of a motion: roles, defaults, and detecting a reversed order
//	motionwords.go         the words by which answers are recognised
//	labels.go              comparing labels
//	schedule.go            parsing and validating a ballot's times
//	figures.go             the shares and the turnout that decide a question
//	summary*.go            the summary of a meeting or ballot, its description, and signing it
//	outcomes.go, decide.go who is elected once ties are settled; recording a lot or a casting vote
//	blt.go                 ranked votes in the BLT format
//	reschedule.go          the planned end, and moving it
//	scheduler.go           actions that a node performs automatically for its officers
//	rules.go               choosing the version of the counting rules
//	sealed.go              the trustees of a secret ballot and their progress
//	trustees.go            the decisions of a trustee's officer; package trustee does the rest
//	soletrustee.go         secret ballots in a one-party network
//	exposure.go            warnings that the totals of a secret ballot can reveal votes
//	outlook.go             whether the count can still refuse a vote
//	order.go               the order in which registrations are published
//	earlier.go             the ballots of earlier networks
//	keyparts.go            saving, restoring and destroying a trustee's key share
//	lostshares.go          reporting and warning of lost key shares
//	secrecy.go             a tally that is still encrypted; trackers; the Belenios archive
//	decryption.go          warnings and refusals for unproved and contradicted totals
//	office.go, close.go    officers' records, and closing a ballot
//	votes.go               registrations, votes, withdrawals and challenges at a desk
//	voters.go, proxies.go  a ballot's voters and their proxies
//	risks.go               the warnings that an officer must accept
//	caveats.go             the warnings that go with every result
//	gaps.go                announcing and warning that a restore may have lost votes
//	status.go              a ballot's status, tally and certificate
//	story.go               the history of a voter, registration or event
//	events.go, tables.go   lists of events and voters, and their export
//	meetings.go            the interface of meetings, with its requests and responses
//	meetingdraft.go        defining a meeting, and consenting to it
//	sitting.go             a meeting's state, and the progress of its items
//	meetingstate.go        the state that phones wait for
//	venue.go, agenda.go    the office's local agenda: storing and editing it; run-offs
//	wording.go             a motion's text and spending limit
//	amendments.go          amendments to the motions of a meeting
//	proceedings.go         the effects of items on each other, and giving up a count
//	tellers.go             items that are voted on by hands or on paper
//	notes.go               the chair's notes, and the items that they belong to
//	particulars.go         the names in a meeting's minutes
//	arrivals.go            check-ins that wait for the next item
//	attendance.go          checking members in and out
//	chair.go               the outline of chairing; opening and ending items
//	itemprepare.go         defining an item before it opens
//	itemclose.go           closing an ended item, and waiting for its count
//	itemroll.go            copying the members present to an item
//	itemkeys.go            choosing an item's trustees, and joining its key generation
//	conductor.go           the work that a node does automatically in a meeting
//	strays.go              votes that belong to no ballot
//	recount.go             recounting every ballot for an audit
//	hints.go               hints for the errors of the count
//	totals.go              the totals that a recount reports
//	certificaterecount.go  comparing a certificate with a recount
package ballots
