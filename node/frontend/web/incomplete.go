package web

import (
	"net/http"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// outOfTouchHeader marks the response to a read, whatever its format, if the node may lack records.
const outOfTouchHeader = "Pyvnode-Out-Of-Touch"

// checkOutOfTouch notes whether the node may lack records. It runs before the handler, because a node
// that catches up during a read may still have given an incomplete answer.
func (x *Exchange) checkOutOfTouch() {
	check := x.server.o.OutOfTouch
	maySeeLedger := x.server.site.Public || x.LoggedIn()
	if check == nil || x.Method != http.MethodGet || !maySeeLedger {
		return
	}
	if x.outOfTouch = check(); x.outOfTouch != nil {
		x.Answer.Header().Set(outOfTouchHeader, "true")
	}
}

// markIncomplete adds to a JSON response the reasons why the response may be incomplete. Public
// responses are cached and verified, so they have only the header.
func (x *Exchange) markIncomplete(encoded []byte) []byte {
	if x.outOfTouch != nil && !x.server.site.Public {
		encoded = problem.MarkOutOfTouch(encoded, x.outOfTouch.Message)
	}
	if x.server.o.EarlierMissing {
		encoded = problem.MarkEarlierMissing(encoded)
	}
	return encoded
}

// warnsOfRollback reports whether a page must say that the node may lack records. Once the node writes
// again, visitors get the more specific notices of the ballots instead.
func (x *Exchange) warnsOfRollback() bool {
	if x.outOfTouch == nil {
		return false
	}
	switch x.outOfTouch.Reason {
	case health.MayBeBehind:
		return true
	case health.MayHaveLost:
		return x.LoggedIn()
	}
	return false
}

// warnsOfCounting reports whether a page must say that the states of records are not yet known.
func (x *Exchange) warnsOfCounting() bool { return health.SaysCounting(x.outOfTouch) }

// OutOfTouch reports whether the node may lack records. Its pages can then change without a new entry.
func (s *Server) OutOfTouch() bool { return s.o.OutOfTouch != nil && s.o.OutOfTouch() != nil }
