package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

// Receipt returns the receipt of a confirmed record. It verifies the receipt, and that it proves the
// record that ref names. Any node can provide it, also while the record's writer is offline.
// The error "not-found" means the same as for [Client.Get].
//
// For a record that was stored some time ago, give its content ID. A place can hold another record after
// its writer was restored from a backup.
func (c *Client) Receipt(ctx context.Context, ref string) (*Receipt, error) {
	return c.receipt(ctx, ref, "")
}

// SeenReceipt is like [Client.Receipt], but the receipt also has the cosigners' signed sightings of
// the record. With those, [ExistedBy] usually gives about the time at which the record was stored,
// even years later. In a private network, a sighting can be missing or late, but never early, so keep
// an early receipt.
func (c *Client) SeenReceipt(ctx context.Context, ref string) (*Receipt, error) {
	r, err := c.receipt(ctx, ref, "?seen=true")
	if err != nil {
		return nil, err
	}
	if r.Seen == nil {
		return nil, errors.New("the node sent no sightings")
	}
	return r, nil
}

func (c *Client) receipt(ctx context.Context, ref, query string) (*Receipt, error) {
	r := new(Receipt)
	if err := c.call(ctx, http.MethodGet, "/receipts/"+url.PathEscape(ref)+query, nil, r); err != nil {
		return nil, err
	}
	v, err := verify(r, c.network)
	if err != nil {
		return nil, err
	}
	if !names(ref, v.signed, v.entry) {
		return nil, fmt.Errorf("the node sent a receipt of %s instead of %s", v.entry.Ref, ref)
	}
	return r, nil
}

// names reports whether a reference matches an entry, which is given in both its forms.
func names(ref string, signed *ledger.Entry, e *Entry) bool {
	ref, hash, _ := strings.Cut(ref, "@")
	if !strings.HasPrefix(signed.Hash.String(), strings.ToLower(hash)) {
		return false
	}

	place := fmt.Sprintf("%s/%d", e.Origin, e.Seq)
	if prefix, ok := strings.CutSuffix(ref, "/"+place); ok {
		return strings.HasPrefix(signed.Header.Network.String(), strings.ToLower(prefix))
	}
	return ref == place || strings.EqualFold(ref, e.ID) || strings.EqualFold(ref, e.Header)
}

// Verify checks a receipt offline, and returns the record that it proves. It cannot tell whether the
// record is true, or whether its writer forked later. A private record is [Hidden] unless the receipt has its document.
//
// network is the ID of a network that the caller trusts, as 64 hex digits, and must not come from the
// receipt's sender. The ID changes with the parties, but the first one keeps working: Verify accepts
// every network that is linked to the trusted one by handovers that a quorum signed. A successor that
// was founded after a lost quorum has no such link, so its receipts need its own ID.
func Verify(r *Receipt, network string) (*Entry, error) {
	v, err := verify(r, network)
	if err != nil {
		return nil, err
	}
	return v.entry, nil
}

// ExistedBy checks a receipt as [Verify] does, and returns by when its record existed, and which
// parties vouch for that time. Unlike [Entry.Time], the writer cannot make it earlier on its own,
// unless it is the only one of those parties.
func ExistedBy(r *Receipt, network string) (*proof.Existence, error) {
	v, err := verify(r, network)
	if err != nil {
		return nil, err
	}
	return v.existence, nil
}

// VerifyFile checks a file's receipt as [Verify] does, and that content is the file that the record
// notarises. It returns the file's name, which is untrusted text and must not be used as a path.
func VerifyFile(r *Receipt, network string, content io.Reader) (name string, err error) {
	if content == nil {
		return "", errors.New("there is no content to compare")
	}
	v, err := verify(r, network)
	if err != nil {
		return "", err
	}
	header, err := notary.CheckReceipt(v.signed, r.File, content)
	return header.Name, err
}

// verified is everything that a receipt proves.
type verified struct {
	entry     *Entry
	signed    *ledger.Entry // holds the record
	existence *proof.Existence
}

func verify(r *Receipt, trusted string) (*verified, error) {
	parsed, err := proof.ParseReceipt([]byte(r.Text))
	if err != nil {
		return nil, err
	}
	h := &parsed.Entry.Header
	g, err := linkedGenesis(r.Handovers, trusted, h.Network)
	if err != nil {
		return nil, err
	}
	proven, err := parsed.Verify(g)
	if err != nil {
		return nil, err
	}
	existence, err := proven.Existence(g, r.Seen)
	if err != nil {
		return nil, err
	}

	doc, err := notary.CheckFields(parsed.Entry, r.File, r.Content)
	if err != nil {
		return nil, err
	}

	content, err := record.Parse(parsed.Entry.Record)
	if err != nil {
		return nil, err
	}
	e, err := newEntry(h.Network, h.Origin, h.Seq, h.Kind, content)
	if err != nil {
		return nil, err
	}
	if put := notary.PutOf(parsed.Entry); put != nil {
		e.setPrivate(Hidden, []string{}, doc)
		if doc != nil {
			e.Private = "here"
		}
		for _, key := range put.To {
			e.To = append(e.To, key.String())
		}
	}
	e.State = Provable
	return &verified{entry: e, signed: parsed.Entry, existence: existence}, nil
}

// linkedGenesis returns the genesis document of a network, if only certified handovers lie between it
// and the trusted one.
func linkedGenesis(handovers []byte, trusted string, network ledger.Hash) (*ledger.Genesis, error) {
	id, err := ledger.ParseHash(trusted)
	if err != nil {
		return nil, fmt.Errorf("network ID: %w", err)
	}
	chain, err := handover.ParseChain(handovers)
	if err != nil {
		return nil, &proof.ReceiptError{Reason: proof.ReasonNetwork, Err: err}
	}

	from, to := chain.Index(id), chain.Index(network)
	if id == network && from < 0 {
		err := fmt.Errorf("the handovers do not include its network %s", network.Short())
		return nil, &proof.ReceiptError{Reason: proof.ReasonNetwork, Err: err}
	}
	if from < 0 || to < 0 || chain.Root(from) != chain.Root(to) {
		err := fmt.Errorf("no signed handovers link its network %s to %s", network.Beside(id), id.Beside(network))
		return nil, &proof.ReceiptError{Reason: proof.ReasonNetwork, Err: err}
	}
	return chain.At(to), nil
}
