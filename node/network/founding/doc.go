// Package founding lets parties found a network together, before there is a ledger in which they could meet. The genesis
// document names all of them and never changes, so each party's key has to reach the founder first.
//
// This package is internal to pyvnode, and can change with every release.
//
// The founder names the parties and gives each an invitation: a text that says which node founds, where it is, and as
// whom the other party is invited. The other node answers it over libp2p, so each knows the other's key. Somebody who
// changed the invitation on its way could sit between them. So both show a [Phrase], which two people compare on the
// telephone. When the founder has seen all parties, it founds, and the others fetch the genesis document from it,
// together with the addresses of everybody.
//
// # The phrase
//
// Four words have 32 bits. That is enough only because nobody can try keys until two phrases agree. The node that answers
// first commits itself to a random number; then the founder says one; then the first is opened. The phrase comes from
// both numbers and both keys. Whoever sits between the two must settle at least one of the numbers before knowing the
// phrase on the other side, so each try succeeds once in four thousand million. The founder's node lets an invitation be
// tried [maxTries] times, and the other node tries only when somebody tells it to.
//
// # Files
//
//	invitation.go  the text that invites a party
//	phrase.go      the numbers, the commitment and the words
//	state.go       what is remembered between starts: who is invited, who has answered
//	service.go     the node's part in it, for pages and for its start
//	answering.go   asks the founder's node
//	serving.go     answers others
//	wire.go        the messages
//	limits.go      bounds on what others can send
package founding
