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
//	ballot   with another Action, questions or ballot ID             officer
//	vote     register, if it names a ballot                          officer
//	vote     withdraw or unregister of a ballot, no card's signature officer; desk for its own voters
//	vote     of a served ballot, no card's signature, no challenge   desk
//	book     all, and kinds book-rejection and book-note             treasurer
//	witness  all, and kind key-share if its subject is a content ID  the node itself
//	access   in a private network: Action audience                   officer; treasurer for a book
//	access   in a private network: any other                         admin
//	handover a well-formed step                                      admin
//	other                                                            any user who can log in
//
// Records are read with the parsers of the counts; see [Claims]. A malformed record counts nowhere, and
// gets no exemption for a signature that it claims to carry. A node without a [Parser] cannot tell what
// other nodes would count, so it accepts no ballot or vote from anybody.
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
	"pyvnode/ledger/handover"
	"pyvnode/node/base/access/users"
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
	All      bool        // every one of Roles is required
	NodeOnly bool        // only the node itself may write it
}

// None reports whether anyone may write the record.
func (n Need) None() bool { return n.Roles == 0 && !n.NodeOnly }

// Context is what the ledger says about a record.
type Context struct {
	Private bool // the network is private
	// AtDesk is set for a vote that counts would take as this node's word in its role as a desk.
	AtDesk bool
	// Subject is what a choice of audience is about. It is unknown if that record is not stored.
	Subject Subject
}

// KindKeyShare is the kind of the records in which a trustee's node reports that it has lost or
// recovered its key share. Users may store other records under the same kind.
const KindKeyShare = "key-share"

// KindAccess is the kind of the records that say who may read a private network. In a public
// network it has no meaning, and users may store anything under it.
const KindAccess = "access"

// ActionAudience is the action of an access record that sets the audience of one subject.
const ActionAudience = "audience"

// actionRegister is the action of a vote record that registers a voter.
const actionRegister = "register"

// Needs returns the authorization that a record requires.
func Needs(c *Claims, in Context) Need {
	if c.unparsed {
		return Need{Action: c.Action, NodeOnly: true}
	}

	var need Need
	switch c.Kind {
	case KindBallot:
		need = ballotNeeds(&c.Event)
	case KindVote:
		need.Roles = voteRoles(c, in)
	case kindBook, kindBookRejection, kindBookNote:
		need.Roles = users.Treasurer
	case KindAccess:
		need = accessNeeds(c, in)
	case handover.Kind:
		if c.Handover {
			need.Roles = users.Admin
		}
	case KindKeyShare:
		need.NodeOnly = c.Subject != nil
	case ledger.KindWitness:
		need.NodeOnly = true
	}

	need.Action = c.Action
	return need
}

// accessNeeds goes by the content of the subject, because anyone can copy that under another kind.
func accessNeeds(c *Claims, in Context) Need {
	switch {
	case !in.Private:
		return Need{}
	case c.Action != ActionAudience:
		return Need{Roles: users.Admin}
	case in.Subject == SubjectBallot:
		return Need{Roles: users.Officer}
	case in.Subject == SubjectBook:
		return Need{Roles: users.Treasurer}
	}
	return Need{Roles: users.Officer | users.Treasurer, All: true} // it may turn out to be either
}

// ballotNeeds reserves the actions that a node takes automatically as a desk, cosigner or trustee.
func ballotNeeds(e *Event) Need {
	switch {
	case e.Step == StepAutomatic:
		return Need{NodeOnly: true}
	case e.Step != StepNone, e.Malformed:
		return Need{Roles: users.Officer}
	}
	return Need{}
}

// voteRoles does not verify a card's signature. Such a record contains only the signed statement, and
// every count rejects a forged one, so a false claim gains nothing.
func voteRoles(c *Claims, in Context) users.Roles {
	switch e := &c.Event; {
	case c.Action == actionRegister:
		if c.HasBallot {
			return users.Officer
		}
	case e.Signed, e.Step == StepChallenge: // the voter's own word; a challenge changes no count
	case in.AtDesk:
		return users.Desk
	case e.Step == StepWithdraw && c.HasBallot:
		return users.Officer
	}
	return 0
}

// Check returns a [*DeniedError] if the author of a record of a kind lacks the authorization.
func (n Need) Check(by Author, kind string) error {
	denied := func(roles users.Roles) error {
		return &DeniedError{Kind: kind, Action: clip(n.Action), Roles: roles, NodeOnly: n.NodeOnly}
	}

	switch missing := n.Roles &^ by.Roles; {
	case n.None(), by.Node, by.Operator && !n.NodeOnly:
		return nil
	case !by.Roles.Any(n.Roles):
		return denied(n.Roles)
	case n.All && missing != 0:
		return denied(missing)
	}
	return nil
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
