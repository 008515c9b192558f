// Package livetally follows the elections of a ledger that grows: it counts the ballots that somebody
// asks for, and writes what this node owes to each by itself. Package election has the rules.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Elections] follows the same graph of entries as [pyvnode/ledger/count/livecount], and decodes the
// records of ballots and votes once. It counts what is asked for and the ballots in which this node
// has a part. A count is told of each entry that arrives.
//
// # What a node writes by itself
//
// When the registrar of a ballot announces its end, in a closing, the node of each desk that serves
// the ballot writes a shut: nothing that the desk does after it counts. The node of each cosigner
// writes a view. Before that it waits for the shuts of desks whose logs are not frozen, for a
// while, and then cites whatever is uncited of the logs that matter. What k cosigners cited by then
// is in time. Both are written once for a closing, and for many closings at once.
//
// What is owed follows from the entries alone. So a node that is killed, or put back from an old
// copy, goes on where it was.
//
// # Files
//
//	elections.go  following what a store holds
//	results.go    asking about it
//	course.go     how far a ballot is
//	outlook.go    whether the count can still refuse a vote
//	checked.go    which signatures of cards were checked, over restarts
//	board.go      what there is to know of ballots without counting
//	duty.go       what this node owes, and what is awaited from whom
//	run.go        keeping up, and writing what is owed
package livetally
