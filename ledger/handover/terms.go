package handover

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Placeholder stands for the digest of the cut in a proposed genesis document.
var Placeholder = ledger.Hash(bytes.Repeat([]byte{0xff}, ledger.HashSize))

// Terms is the content of a proposal.
type Terms struct {
	Proposer ledger.Origin `json:"proposer"`
	// Genesis is the successor's document, with [Placeholder] as its predecessor's digest.
	Genesis string `json:"genesis"`
	// Keys maps the departing key of a party that stays to its new key.
	Keys map[ledger.Origin]ledger.Origin `json:"keys,omitempty"`
	// Books assigns the roles of books whose holders leave, and roles that are empty.
	Books map[record.ContentID]Roles `json:"books,omitempty"`
	// Abandon lists the registrars whose unfinished ballots do not delay the handover.
	Abandon []ledger.Origin `json:"abandon,omitempty"`
}

// Roles are the new roles of a book. An empty field assigns nothing.
type Roles struct {
	Writer   ledger.Origin   `json:"writer,omitzero"`
	Trustees []ledger.Origin `json:"trustees,omitempty"`
	Approver ledger.Origin   `json:"approver,omitzero"`
	Above    []Amount        `json:"above,omitempty"` // approval thresholds
}

// Amount is a quantity of an asset, in its smallest unit. Units is a JSON string, because RFC 8785
// rounds numbers above 2^53.
type Amount struct {
	Asset string `json:"asset"`
	Units int64  `json:"units,string"`
}

// Encode returns the terms as RFC 8785 JSON.
func (t *Terms) Encode() ([]byte, error) {
	raw, err := json.Marshal(t)
	if err != nil {
		return nil, err
	}
	return jcs.Transform(raw)
}

// ProposalID returns the ID of the proposal with the given encoded terms.
func ProposalID(terms []byte) ledger.Hash { return sha256.Sum256(terms) }

// ParseTerms parses the terms of a proposal to succeed old. It accepts only the encoding that
// [Terms.Encode] produces, so every signer reads the same terms from the same bytes.
func ParseTerms(old *ledger.Genesis, raw []byte) (*Terms, error) {
	t := new(Terms)
	if err := json.Unmarshal(raw, t); err != nil {
		return nil, fmt.Errorf("terms: %s", record.ExplainJSON(raw, err))
	}
	if again, err := t.Encode(); err != nil || !bytes.Equal(again, raw) {
		return nil, errors.New("terms: not canonical JSON, or an unknown or empty field")
	}
	if err := t.check(old); err != nil {
		return nil, fmt.Errorf("terms: %w", err)
	}
	return t, nil
}

func (t *Terms) check(old *ledger.Genesis) error {
	// Any other digest shows whether the placeholder is in the right place.
	next, err := t.Successor(ledger.Hash{1})
	switch {
	case err != nil:
		return err
	case next.Predecessor.Network != old.Network():
		return errors.New("the proposed network succeeds another network")
	case old.Private && !next.Private:
		return errors.New("the successor of a private network must be private, because it serves the earlier ledgers")
	case !IsSigner(old, t.Proposer):
		return fmt.Errorf("the proposer %v is not a signer", t.Proposer)
	}
	taken := map[ledger.Origin]bool{}
	for from, to := range t.Keys {
		switch {
		case !old.Names(from) || next.Names(from):
			return fmt.Errorf("keys: %v is not a departing key", from)
		case old.Names(to) || !next.Names(to) || taken[to]:
			return fmt.Errorf("keys: %v is not a new key of one party", to)
		}
		taken[to] = true
	}
	for id, r := range t.Books {
		for _, o := range slices.Concat(r.Trustees, []ledger.Origin{r.Writer, r.Approver}) {
			if o != (ledger.Origin{}) && !next.MayWrite(o) {
				return fmt.Errorf("book %v: %v is not a party of the proposed network", id, o)
			}
		}
	}
	return nil
}

// Successor returns the successor's genesis document for the cut with the given digest. With
// [Placeholder], it returns the document as proposed.
func (t *Terms) Successor(digest ledger.Hash) (*ledger.Genesis, error) {
	if strings.Count(t.Genesis, Placeholder.String()) != 1 {
		return nil, errors.New("the placeholder for the digest must occur once in the genesis document")
	}
	g, err := ledger.ParseGenesis([]byte(strings.Replace(t.Genesis, Placeholder.String(), digest.String(), 1)))
	if err != nil {
		return nil, err
	}
	if g.Predecessor == nil || g.Predecessor.Digest != digest {
		return nil, errors.New("the placeholder must be the predecessor's digest")
	}
	return g, nil
}

// KeyOf returns the key that replaces o, or o itself if the terms do not replace it.
func (t *Terms) KeyOf(o ledger.Origin) ledger.Origin {
	if to, ok := t.Keys[o]; ok {
		return to
	}
	return o
}
