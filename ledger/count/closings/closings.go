// Package closings describes the ballots that are closing. It lets a node's status list them without
// importing the rules of elections.
//
// This package is internal to pyvnode, and can change with every release.
package closings

import (
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Awaited describes a ballot whose end was announced, and the parties it is still waiting for.
type Awaited struct {
	Ballot  record.ContentID `json:"ballot"`
	Title   string           `json:"title"`
	Closing ledger.Hash      `json:"closing"` // hash of the closing entry
	Since   time.Time        `json:"since"`   // when this node first saw the closing; never earlier than the node's start
	Shuts   []ledger.Origin  `json:"shuts"`   // desks that serve the ballot, are not frozen and have not shut
	Views   []ledger.Origin  `json:"views"`   // cosigners that have not written a view
	Viewed  int              `json:"viewed"`
	Quorum  int              `json:"quorum"` // number of views that the close needs
	// Close is the registrar, which has not closed the ballot yet.
	Close ledger.Origin `json:"close"`
}
