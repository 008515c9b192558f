// Package authority is a node's authorization policy: it alone decides who may write which record.
//
// This package is internal to pyvnode, and can change with every release.
//
// A node signs what it is given, and its party is accountable for the result. Most records speak
// only for one person, and any user who can log in may write them. Some speak for the party: they
// define a ballot, register a voter, cast a vote at a desk or move money in a book. These carry
// authority and require a role, whichever interface they arrive through. A few are written only by
// the node itself, because others' proofs rely on the node having followed its rules.
//
//	kind     record                                                  author
//	ballot   with Action shut or view, or key-deal, key-ready or
//	         key-complaint of a trustee                              the node itself
//	ballot   with another Action, or with questions                  officer
//	vote     register, if it names a ballot                          officer
//	vote     withdraw or unregister of a ballot, no card's signature officer; desk for its own voters
//	vote     of a served ballot, no card's signature, no challenge   desk
//	book     all, and kinds book-rejection and book-note             treasurer
//	witness  all, and kind key-share if its subject is a content ID  the node itself
//	access   in a private network: Action audience                   officer, treasurer or admin
//	access   in a private network: any other                         admin
//	other                                                            any user who can log in
//
// A record names a ballot if it has a "ballot" field, whatever its value. The original server's
// programs write no such field, and their ballots have neither Action nor questions, so their
// records carry no authority. The exception is a vote at a desk that serves the ballot: it counts
// on the desk's word, so it requires the desk role.
//
// The interface determines only the author. On the command line and its socket, that is the
// operator, who has the node's key and needs no role. In the original protocol it is the user, with
// their roles. Records fetched from an original server get the roles of the account that it may
// push as. Records found in such a server's data directory get no roles, because their author is
// unknown.
package authority

import (
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/access/users"
)

// Author identifies who submits a record. The zero Author has no special rights.
type Author struct {
	Who      string // for logs
	Operator bool   // the owner of the node's key, who has every role
	Node     bool   // the node itself, following its rules
	Roles    users.Roles
}

// Operator returns the Author for the holder of the node's key.
func Operator() Author { return Author{Who: "operator", Operator: true} }

// Node returns the Author for the node itself.
func Node() Author { return Author{Who: "the node", Node: true} }

// Need is the authorization that a record requires. The zero Need requires none.
type Need struct {
	Action   string      // the record's Action field
	Roles    users.Roles // any one of these suffices; zero means no role is required
	NodeOnly bool        // only the node itself may write it
}

// None reports whether anyone may write the record.
func (n Need) None() bool { return n.Roles == 0 && !n.NodeOnly }

// Served reports whether the node is a desk for a ballot, identified by its definition's content ID
// or, if that is empty, by the UUID that the original programs use. A nil Served serves no ballots.
type Served func(ballot, buuid string) bool

// The record kinds that can carry authority, besides [ledger.KindWitness].
const (
	kindBallot    = "ballot"
	kindVote      = "vote"
	kindBook      = "book"
	kindRejection = "book-rejection"
	kindNote      = "book-note"
)

// KindKeyShare is the kind of the records in which a trustee's node reports that it has lost or
// recovered its key share. Users may store other records under the same kind.
const KindKeyShare = "key-share"

// KindAccess is the kind of the records that say who may read a private network. In a public
// network it has no meaning, and users may store anything under it.
const KindAccess = "access"

// ActionAudience is the action of an access record that sets the audience of one subject.
const ActionAudience = "audience"

// Needs returns the authorization required for a record with this kind and these claims.
func Needs(kind string, c *Claims, served Served) Need {
	switch kind {
	case kindBallot:
		return ballotNeeds(c)
	case kindVote:
		return voteNeeds(c, served)
	case kindBook, kindRejection, kindNote:
		return Need{Action: c.Action, Roles: users.Treasurer}
	case KindAccess:
		return accessNeeds(c)
	case KindKeyShare:
		return Need{NodeOnly: c.NamesBallot}
	case ledger.KindWitness:
		return Need{NodeOnly: true}
	}
	return Need{}
}

func accessNeeds(c *Claims) Need {
	switch {
	case !c.PrivateNetwork:
		return Need{}
	case c.Action == ActionAudience:
		return Need{Action: c.Action, Roles: users.Officer | users.Treasurer | users.Admin}
	}
	return Need{Action: c.Action, Roles: users.Admin}
}

// nodeActions are the ballot actions that a node takes automatically as a desk, cosigner or
// trustee.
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

// voteNeeds does not verify a claimed card signature. Such a record contains only the signed
// statement, and every count rejects a forged one, so a false claim gains nothing.
func voteNeeds(c *Claims, served Served) Need {
	need := Need{Action: c.Action}
	switch {
	case c.Action == "register":
		if c.NamesBallot {
			need.Roles = users.Officer
		}
	case c.Signed, c.Action == "challenge": // the voter's own statement; a challenge changes no count
	case served != nil && served(c.Ballot, c.BUUID):
		need.Roles = users.Desk
	case (c.NamesBallot || c.Registration != "") && c.Withdraws():
		need.Roles = users.Officer
	}
	return need
}

// Check returns the authorization that a record requires, and a [*DeniedError] if the author lacks
// it.
func Check(by Author, kind string, c *Claims, served Served) (Need, error) {
	need := Needs(kind, c, served)
	if need.None() || by.Node || !need.NodeOnly && (by.Operator || by.Roles.Any(need.Roles)) {
		return need, nil
	}
	return need, &DeniedError{Kind: kind, Action: clip(need.Action), Roles: need.Roles, NodeOnly: need.NodeOnly}
}

// Says describes a record's kind and action for the journal.
func (n Need) Says(kind string) string {
	if n.Action == "" {
		return "kind " + kind
	}
	return fmt.Sprintf("kind %s, Action %q", kind, clip(n.Action))
}

// DeniedError reports that the author lacks the authority for a record.
type DeniedError struct {
	Kind     string      `json:"kind"`
	Action   string      `json:"action,omitempty"` // truncated to 32 characters
	Roles    users.Roles `json:"roles"`            // any one of these would suffice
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
