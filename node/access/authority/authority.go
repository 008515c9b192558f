// Package authority says who may write which record on one node. It is the only place that does.
//
// This package is internal to pyvnode, and can change with every release.
//
// A node signs what it is given, and everybody holds its party to account for it. Most records say
// only what one person says: every user who may log in can put them. Some speak for the party: they
// found a ballot, register a voter, cast for a voter at a desk, or move money in a book. These
// carry authority, and are taken from accounts with the right role only, whatever way they come.
// Some are written by the node itself when its rules say so, and taken from nobody, because
// what others prove with them rests on the node having followed the rules.
//
//	kind     what                                                    who
//	ballot   with Action shut or view, or key-deal, key-ready or
//	         key-complaint of a trustee                              the node itself
//	ballot   with another Action, or with questions                  officer
//	vote     register, if it names a ballot                          officer
//	vote     withdraw or unregister of a ballot, no card's signature officer or desk; only desk for a served ballot
//	vote     of a served ballot, no card's signature, no challenge   desk
//	book     all, and kinds book-rejection and book-note              treasurer
//	witness  all, and kind key-share                                 the node itself
//	all else                                                         everybody who may log in
//
// A record names a ballot when it has a field "ballot", whatever is in it. The programs of the
// original server write no such field, and their ballots have neither Action nor questions, so what
// they make carries no authority and stays open to all; at a desk that serves a ballot a vote
// counts by the desk's word, so there it needs the desk's role.
//
// The way in decides only whose record it is: the operator, who has the node's key and needs no
// role, on the command line and its socket; a user with his roles, in the original protocol; an
// original server that is fetched from, with the roles of the account as which it may push; nobody,
// for what is found in the data directory of such a server, since it cannot be told who put it
// there.
package authority

import (
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/access/users"
)

// Author is who brings a record. The zero Author has no rights but everybody's.
type Author struct {
	Who      string // for logs
	Operator bool   // the owner of the node's key: has every role
	Node     bool   // the node itself, which writes what its rules say
	Roles    users.Roles
}

// Operator returns the one who works with the node's own key.
func Operator() Author { return Author{Who: "operator", Operator: true} }

// Node returns the node itself.
func Node() Author { return Author{Who: "the node", Node: true} }

// Need says what a record asks of whoever brings it. The zero Need asks nothing.
type Need struct {
	Action   string      // the record's
	Roles    users.Roles // any of these is enough; none means that everybody may
	NodeOnly bool        // the node itself, and nobody else
}

// None reports whether everybody may.
func (n Need) None() bool { return n.Roles == 0 && !n.NodeOnly }

// Served reports whether the node serves a ballot as a desk, by the content ID of its definition
// or, where that is empty, by the uuid that the original's programs know. A nil Served serves none.
type Served func(ballot, buuid string) bool

// The kinds of records that can carry authority, but for [ledger.KindWitness].
const (
	kindBallot    = "ballot"
	kindVote      = "vote"
	kindBook      = "book"
	kindRejection = "book-rejection"
	kindNote      = "book-note"
)

// KindKeyShare is the kind of the records in which a trustee's node reports that it has lost or
// recovered its key share.
const KindKeyShare = "key-share"

// Needs says what a record asks, by its kind and what it claims.
func Needs(kind string, c *Claims, served Served) Need {
	switch kind {
	case kindBallot:
		return ballotNeeds(c)
	case kindVote:
		return voteNeeds(c, served)
	case kindBook, kindRejection, kindNote:
		return Need{Action: c.Action, Roles: users.Treasurer}
	case ledger.KindWitness, KindKeyShare:
		return Need{NodeOnly: true}
	}
	return Need{}
}

// nodeActions are what a node does in a ballot by itself: as a desk, a cosigner or a trustee.
var nodeActions = map[string]bool{"shut": true, "view": true, "key-deal": true, "key-ready": true, "key-complaint": true}

func ballotNeeds(c *Claims) Need {
	need := Need{Action: c.Action}
	switch {
	case nodeActions[c.Action]:
		need.NodeOnly = true
	case c.HasAction || c.HasQuestions:
		need.Roles = users.Officer
	}
	return need
}

// voteNeeds takes a claim to carry a card's statement at its word. Such a record says nothing but what is signed, so a
// false claim gains nothing: the statement is refused in every count.
func voteNeeds(c *Claims, served Served) Need {
	need := Need{Action: c.Action}
	switch {
	case c.Action == "register":
		if c.NamesBallot {
			need.Roles = users.Officer
		}
	case c.Signed, c.Action == "challenge": // a voter's own word; a challenge changes no count
	case served != nil && served(c.Ballot, c.BUUID):
		need.Roles = users.Desk
	case c.NamesBallot && (c.Action == "withdraw" || c.Action == "unregister"):
		need.Roles = users.Officer | users.Desk
	}
	return need
}

// Check says what a record asks of whoever brings it, with a [*DeniedError] when they may not write it.
func Check(by Author, kind string, c *Claims, served Served) (Need, error) {
	need := Needs(kind, c, served)
	if need.None() || by.Node || !need.NodeOnly && (by.Operator || by.Roles.Any(need.Roles)) {
		return need, nil
	}
	return need, &DeniedError{Kind: kind, Action: clip(need.Action), Roles: need.Roles, NodeOnly: need.NodeOnly}
}

// Says names, for the journal, what a record of a kind does with authority.
func (n Need) Says(kind string) string {
	if n.Action == "" {
		return "kind " + kind
	}
	return fmt.Sprintf("kind %s, Action %q", kind, clip(n.Action))
}

// DeniedError says that a record carries authority that whoever brings it lacks.
type DeniedError struct {
	Kind     string      `json:"kind"`
	Action   string      `json:"action,omitempty"` // of at most 32 characters
	Roles    users.Roles `json:"roles"`            // any of these would be enough
	NodeOnly bool        `json:"node_only,omitempty"`
}

func (e *DeniedError) Error() string {
	what := fmt.Sprintf("a record of kind %q", e.Kind)
	if e.Action != "" {
		what += fmt.Sprintf(" with Action %q", e.Action)
	}
	if e.NodeOnly {
		return "such records are written by the node itself only: " + what
	}
	return fmt.Sprintf("it speaks for the party of this node (%s), and needs the role %s", what, strings.Join(e.Roles.Names(), " or "))
}

func clip(text string) string {
	const most = 32
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}
