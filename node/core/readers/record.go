// Package readers writes and reads the access records of a private network, which say who may read
// its ledger: observers, holders of a party's member link, and the audience of each subject.
//
// This package is internal to pyvnode, and can change with every release.
//
// The records of earlier private networks stay in force, so a handover needs no new ones. An
// admission or a link lapses when the key that wrote it is frozen or no longer belongs to a party.
package readers

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Audience says who may read the pages of a vote, meeting or book.
type Audience string

// The audiences.
const (
	Members  Audience = "members"
	Everyone Audience = "everyone"
)

// Fields and values of access records; see docs/design/formats.md.
const (
	fieldAction   = "Action"
	fieldPeer     = "peer"
	fieldName     = "name"
	fieldState    = "state"
	fieldKey      = "key"
	fieldSalt     = "salt"
	fieldSubject  = "subject"
	fieldAudience = "audience"

	actionObserver = "observer"
	actionLink     = "link"

	stateAdmitted = "admitted"
	stateRemoved  = "removed"
)

// SetLink publishes the key of this party's member link, and thereby revokes its previous link. A
// nil key only revokes. The node derives the link from the salt and its own key.
func SetLink(ctx context.Context, w records.Writer, key ed25519.PublicKey, salt string) error {
	return write(ctx, w, nil, fieldAction, actionLink, fieldKey, hex.EncodeToString(key), fieldSalt, salt)
}

// SetAudience records this party's choice for a subject that it owns.
func SetAudience(ctx context.Context, w records.Writer, subject record.ContentID, a Audience) error {
	return write(ctx, w, nil, fieldAction, authority.ActionAudience, fieldSubject, subject.String(), fieldAudience, string(a))
}

// RequirePrivate returns an error if a network is public.
func RequirePrivate(g *ledger.Genesis) error {
	if g.Private {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "public-network", "its parties can agree to make it private",
		"the network is public: anybody who can reach a node can read all of it")
}

// write appends an access record with the given pairs of field and value.
func write(ctx context.Context, w records.Writer, cite map[ledger.Origin]uint64, pairs ...string) error {
	if err := RequirePrivate(w.Genesis()); err != nil {
		return err
	}
	payload := new(record.Dict)
	for i := 0; i < len(pairs); i += 2 {
		payload.Set(record.Text(pairs[i]), record.Text(pairs[i+1]))
	}
	_, err := w.WriteOne(ctx, records.Make(ctx, w.Genesis(), records.ToMake{Kind: authority.KindAccess, Payload: payload, MustCite: cite}))
	return err
}
