package records

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// Receipts returns an entry's receipt in canonical encoding; see [proof.Receipt]. The error may be
// an [*UnconfirmedError] or a [*proof.CosignersError].
type Receipts func(ctx context.Context, at store.Ref) ([]byte, error)

// UnconfirmedError reports that an entry is not confirmed yet and so cannot have a receipt.
type UnconfirmedError struct {
	Origin   ledger.Origin `json:"origin"`
	Seq      uint64        `json:"seq"`
	Counting bool          `json:"counting,omitempty"` // see [Standing]
}

func (e *UnconfirmedError) Error() string {
	if e.Counting {
		return fmt.Sprintf("the state of entry %v/%d is not yet known, because the node is still counting confirmations", e.Origin, e.Seq)
	}
	return fmt.Sprintf("entry %v/%d is not confirmed yet, so there is no receipt of it", e.Origin, e.Seq)
}

// Explain implements [problem.Explained].
func (e *UnconfirmedError) Explain() *problem.Problem {
	if e.Counting {
		return problem.Because(problem.ClassPending, "not-confirmed", "try again when the node has finished counting")
	}
	return problem.Because(problem.ClassPending, "not-confirmed", "wait until the cosigners vouch for it; check its progress").Try(problem.ShowRecord, fmt.Sprintf("%v/%d", e.Origin, e.Seq))
}

// Receipt is a verified receipt (an inclusion proof with a cosigned checkpoint) and the facts it
// proves.
type Receipt struct {
	Kind      string           `json:"kind"`
	Header    uuid.UUID        `json:"header"`
	ContentID record.ContentID `json:"content_id"`
	Place     Place            `json:"place"`
	Party     string           `json:"party,omitempty"` // name of the log's party, if it has one
	Made      problem.Moment   `json:"made"`            // according to the record
	Stored    problem.Moment   `json:"stored"`          // according to its origin
	Network   ledger.Hash      `json:"network"`
	Entries   uint64           `json:"entries"` // number of log entries that the checkpoint covers
	Quorum    int              `json:"quorum"`
	Cosigned  []Cosigned       `json:"cosigned"` // sorted by time
	Record    json.RawMessage  `json:"record"`
	Text      string           `json:"receipt"` // canonical encoding; see [proof.Receipt]

	// Existence says by when the record existed. It is left out of the JSON, which can serve as a
	// receipt, because a verifier would not check a time that it finds there.
	Existence *proof.Existence `json:"-"`
	// IsPrivate is set by [Reader.FindReceipt] for a private record.
	IsPrivate bool `json:"-"`
}

// Cosigned is a cosigner's signature of a checkpoint.
type Cosigned struct {
	Origin ledger.Origin  `json:"origin"`
	Party  string         `json:"party,omitempty"`
	Time   problem.Moment `json:"time"`
}

// FindReceipt returns a receipt for the record that matches a reference. If several parties stored it,
// any copy will do. in returns the receipts of an earlier network, or of the current one for zero.
func (r *Reader) FindReceipt(ctx context.Context, ref Reference, kind string, in func(ended ledger.Hash) Receipts) (*Receipt, error) {
	found, err := r.Find(ctx, ref, kind)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(found, func(f Found) bool { return f.Kind != found[0].Kind }); i > 0 {
		return nil, &problem.Problem{Class: problem.ClassUsage, Reason: "several-kinds", Message: fmt.Sprintf("%s names a %s and a %s", ref, found[0].Kind, found[i].Kind), Hint: "say which kind is meant", ToDo: problem.Do(problem.GiveOption, "kind")}
	}
	if ref.Header != nil && haveDifferentContents(found) {
		return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "name one by its place", "%s names different records", ref)
	}

	var firstErr error
	for _, f := range found {
		if f.ContentID != found[0].ContentID {
			continue
		}
		receipt, err := r.receiptOf(ctx, &f, in(f.Ended))
		if err == nil {
			receipt.IsPrivate = f.Private != ""
			return receipt, nil
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, firstErr
}

// haveDifferentContents reports whether writers have stored different contents under one header.
func haveDifferentContents(found []Found) bool {
	return slices.ContainsFunc(found, func(f Found) bool {
		losingBranch := f.Disputed && f.Standing != nil && f.Standing.State != Confirmed && !f.Standing.Counting
		return !losingBranch && f.ContentID != found[0].ContentID
	})
}

func (r *Reader) receiptOf(ctx context.Context, f *Found, receipts Receipts) (*Receipt, error) {
	at := store.Ref{Origin: f.Origin, Seq: f.Seq}
	raw, err := receipts(ctx, at)
	if err != nil {
		return nil, err
	}

	receipt, err := CheckReceipt(r.InNetwork(ctx, f.Ended).Genesis(), raw) // never hand out a receipt that does not verify
	if err == nil && receipt.Place.Hash != f.Hash {
		return nil, fmt.Errorf("receipt of %v, which is not on the cosigned branch of its forked log: %w", at, store.ErrNotFound)
	}
	return receipt, err
}

// receiptRetry is the pause between attempts to get a receipt.
const receiptRetry = 500 * time.Millisecond

// AwaitReceipt waits until a confirmed entry has a receipt, or ctx is done.
func AwaitReceipt(ctx context.Context, receipts Receipts, at store.Ref) error {
	for {
		_, err := receipts(ctx, at)
		if err == nil {
			return nil
		}
		if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == NoCheckpoint {
			return err
		}

		select {
		case <-time.After(receiptRetry):
		case <-ctx.Done():
			return problem.Refuse(problem.ClassPending, "not-cosigned", "ask for the receipt when its writer and enough cosigners are online",
				"the record is confirmed, but has no receipt yet")
		}
	}
}

// NoCheckpoint is the reason code for an entry for which no checkpoint can be signed any more.
const NoCheckpoint = "no-checkpoint"

// ReceiptsPath returns the URL path below which a network's receipts are served by their places.
// Each network numbers its logs from zero, so the path names the network.
func ReceiptsPath(network ledger.Hash) string { return "/receipts/" + network.Short() + "/" }

// Page returns the printable form of the receipt. record is the human-readable record, and public
// is the base URL of the public pages, or empty.
func (r *Receipt) Page(record, public string) *paper.Page {
	place := fmt.Sprintf("%v/%d", r.Place.Origin, r.Place.Seq)
	p := &paper.Page{
		Title: "Receipt of a record", Scan: place + " of " + r.Network.String(),
		About: [][2]string{{"kind", r.Kind}, {"stored", r.Stored.UTC().Format("2 January 2006, 15:04 UTC")}, {"log of", cmp.Or(r.Party, r.Place.Origin.String())},
			{"place", place}, {"content", r.ContentID.String()}, {"network", r.Network.String()}},
		Notes: []string{
			"This page proves nothing until its receipt is verified. The program pyvnode can do that without the internet. " +
				"It needs the text at the end as a file, and the genesis document of the network.",
			"A valid receipt proves that the record was entered in the ledger. " +
				"It does not show whether the record counts, or was later replaced or disputed.",
		},
	}
	if public != "" {
		p.Scan = public + ReceiptsPath(r.Network) + PinnedRef(r.Place).String()
	}
	for _, c := range r.Cosigned {
		p.About = append(p.About, [2]string{"vouched for by", cmp.Or(c.Party, c.Origin.String())})
	}
	if e := r.Existence; e != nil {
		p.About = append(p.About, ExistenceRows(e)...)
		if HasSightings(e) {
			p.Notes = append(p.Notes, "It does not show "+UncheckedSightings+".")
		}
	}
	p.Exact = []paper.Exact{{Title: "Record", Text: record}, {Title: "Receipt", Text: r.Text}}
	return p
}

// CheckReceipt verifies a receipt using only the genesis document and returns what it proves. For
// an invalid receipt the error is a [*proof.ReceiptError].
func CheckReceipt(g *ledger.Genesis, raw []byte) (*Receipt, error) {
	return CheckSeenReceipt(g, raw, nil)
}

// CheckSeenReceipt is like [CheckReceipt], but also verifies seen, the sightings of a JSON receipt.
func CheckSeenReceipt(g *ledger.Genesis, raw []byte, seen json.RawMessage) (*Receipt, error) {
	r, err := proof.ParseReceipt(raw)
	if err != nil {
		return nil, err
	}
	p, err := r.Verify(g)
	if err != nil {
		return nil, err
	}
	existence, err := p.Existence(g, seen)
	if err != nil {
		return nil, err
	}

	parsed, err := record.Parse(p.Entry.Record)
	if err != nil {
		return nil, err
	}
	content, err := parsed.MarshalJSON()
	if err != nil {
		return nil, err
	}
	h := &p.Entry.Header
	out := &Receipt{
		Kind: h.Kind, Header: p.Facts.Header, ContentID: p.Facts.ContentID, Place: PlaceOf(p.Entry), Party: g.Parties[h.Origin],
		Made: problem.Moment{Time: p.Facts.Time}, Stored: problem.Moment{Time: time.UnixMilli(int64(h.Time))},
		Network: g.Network(), Entries: p.Checkpoint.Size, Quorum: g.Quorum, Cosigned: []Cosigned{}, Record: content, Text: string(raw),
		Existence: existence,
	}
	for o, at := range p.Checkpoint.Cosigned {
		out.Cosigned = append(out.Cosigned, Cosigned{o, g.Parties[o], problem.Moment{Time: at}})
	}
	slices.SortFunc(out.Cosigned, func(a, b Cosigned) int {
		if c := a.Time.Compare(b.Time.Time); c != 0 {
			return c
		}
		return a.Origin.Compare(b.Origin)
	})
	return out, nil
}
