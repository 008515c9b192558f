package intake

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/logindex"
)

// StaleError reports that a record was not stored, because it does not replace its key's current records.
type StaleError struct {
	Current []string // their content IDs
}

func (e *StaleError) Error() string {
	switch len(e.Current) {
	case 0:
		return "the record cannot replace others, because its key has no record yet"
	case 1:
		return "the record must replace its key's current record, which is " + e.Current[0]
	}
	return "the record must replace its key's current records, which are " + strings.Join(e.Current, ",")
}

// Explain implements [problem.Explained].
func (e *StaleError) Explain() *problem.Problem {
	return problem.Because(problem.ClassFailure, ReasonCondition, "read the key's state with its unconfirmed records, and decide again")
}

// CurrentOf returns the current records that a [*StaleError] in err names, or nil if there is no such error.
func CurrentOf(err error) *client.Replaced {
	if stale, ok := errors.AsType[*StaleError](err); ok {
		return client.Replacing(stale.Current...)
	}
	return nil
}

// replacement is a document that replaces records of its key.
type replacement struct {
	*document.Update
	mode   records.Replacing
	kind   string
	header uuid.UUID
	doc    json.RawMessage // nil for a private record
}

func replacementOf(kind string, header uuid.UUID, payload *record.Dict, mode records.Replacing) (*replacement, error) {
	r := &replacement{mode: mode, kind: kind, header: header}
	if r.doc, r.Update = document.Split(kind, header, payload); r.Update == nil {
		return nil, usageError("the record does not say what it replaces", "")
	}
	return r, nil
}

// prepareReplacement returns an error unless a draft is to be stored, and makes it follow the records that it
// replaces. For a retry, it returns a [*store.DuplicateError], and gives the draft the stored record's names.
func (g *KeyGuard) prepareReplacement(ctx context.Context, d *ledger.Draft, c Condition) error {
	mode := c.Replacing
	r, err := replacementOf(d.Kind, d.Facts.Header, d.Payload, mode)
	if err != nil {
		return err
	}
	current, err := g.index.Current(ctx, r.kind, r.Key)
	if err != nil {
		return err
	}
	reader := g.index.Reader()
	if reader.PartyNames(ctx).Of(reader.PartyKey()) == "" {
		return problem.Refuse(problem.ClassDenied, "not-a-member", "put the record without replaces, or at a party's node",
			"only a party can replace records, and this node is not one")
	}

	// A retry is never up to date, because its stored copy has replaced the records that it names.
	isUpToDate := mode == records.ReplaceListed && r.replacesAll(current)
	if !isUpToDate {
		if err := r.refuseRetry(ctx, g.index, d); err != nil {
			return err
		}
		if mode == records.ReplaceListed {
			return staleError(current)
		}
		if err := r.remint(ctx, reader.Genesis(), d, current); err != nil {
			return err
		}
	}

	if err := refuseAfterPrivate(current); err != nil && r.doc != nil && !c.Public {
		return err
	}

	// Citing a record puts the new entry after it in the key's history.
	d.MustCite = map[ledger.Origin]uint64{}
	for _, v := range current {
		if v.In == reader && !v.IsDisputed() && slices.Contains(r.Replaces, v.ID) {
			d.MustCite[v.Origin] = v.Seq
		}
	}
	return nil
}

// replacesAll reports whether the record names exactly the current records, or as many of them as it can.
func (r *replacement) replacesAll(current []keyindex.Version) bool {
	named := 0
	for _, v := range current {
		if slices.Contains(r.Replaces, v.ID) {
			named++
		}
	}
	return named == len(r.Replaces) && named == min(len(current), document.MaxReplaced)
}

func staleError(current []keyindex.Version) error {
	stale := new(StaleError)
	for _, v := range current {
		stale.Current = append(stale.Current, v.ID.String())
	}
	return stale
}

// remint changes a draft so that it replaces the current records.
func (r *replacement) remint(ctx context.Context, g *ledger.Genesis, d *ledger.Draft, current []keyindex.Version) (err error) {
	var ids []record.ContentID
	for _, v := range current[:min(len(current), document.MaxReplaced)] {
		ids = append(ids, v.ID)
	}
	if r.Update, err = document.NewUpdate(r.Key, ids); err != nil {
		return err
	}
	payload, err := document.Payload(r.kind, r.doc)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, mintTimeout)
	defer cancel()
	minted, err := livecount.DraftAs(ctx, g, r.header, r.kind, r.AddTo(payload), nil, runtime.GOMAXPROCS(0))
	if err != nil {
		return explainMinting(err)
	}
	*d = *minted
	return nil
}

// refuseRetry returns a [*store.DuplicateError] if the ledger has the record already, and gives the draft that
// record's names.
func (r *replacement) refuseRetry(ctx context.Context, index *keyindex.Index, d *ledger.Draft) error {
	stored, err := r.findStored(ctx, index)
	if stored == nil {
		return err
	}
	d.Facts.Header = stored.Header
	d.Facts.ContentID = stored.ID
	return &store.DuplicateError{Ref: stored.Ref(), Ended: stored.In.Ended()}
}

// findStored returns the record that an earlier attempt has stored, or nil.
func (r *replacement) findStored(ctx context.Context, index *keyindex.Index) (*keyindex.Version, error) {
	if r.doc == nil { // The [PrivatePutter] finds retries, because only it has the documents.
		return nil, nil
	}
	if r.mode == records.ReplaceCurrent {
		return r.findByTime(ctx, index.Reader())
	}
	party := index.Reader().PartyNames(ctx).Of(index.Reader().PartyKey())
	return index.FindUpdate(ctx, r.kind, r.Update, func(v *keyindex.Version) bool {
		isSamePut := v.Party == party || v.Header == r.header
		return isSamePut && slices.Equal(v.Update.Replaces, r.Replaces) && bytes.Equal(v.JSON, r.doc)
	})
}

// findByTime returns a party's record with the same key, time and document, whatever it replaces. It prefers
// that of this node's party.
func (r *replacement) findByTime(ctx context.Context, reader *records.Reader) (found *keyindex.Version, _ error) {
	for _, in := range reader.Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, in.Store())
		if err != nil {
			return nil, err
		}
		entries, err := c.ByHeader(ctx, r.kind, r.header)
		if err != nil {
			return nil, err
		}

		for _, e := range entries {
			content, err := document.Parse(r.kind, e.Record)
			if err != nil {
				return nil, err
			}
			isOwn := e.Header.Origin == in.PartyKey()
			counts := isOwn || (found == nil && in.Genesis().Names(e.Header.Origin) && !c.IsDisputed(e.Ref()))
			if counts && content.Update != nil && bytes.Equal(content.JSON, r.doc) {
				found = &keyindex.Version{Match: logindex.Match{In: in, Citation: e.Citation()}, Content: content}
			}
		}
	}
	return found, nil
}

// StoredID returns the content ID of the record that an earlier attempt of a request with Replaces has stored.
// It reports false if there is none, or if that is not known.
func StoredID(ctx context.Context, index *keyindex.Index, req *PutRequest) (record.ContentID, bool) {
	payload, header, err := req.parts()
	if err != nil {
		return record.ContentID{}, false
	}
	r, err := replacementOf(req.Kind, header, payload, req.replacing())
	if err != nil {
		return record.ContentID{}, false
	}
	stored, _ := r.findStored(ctx, index) // The write path reports any error.
	if stored == nil {
		return record.ContentID{}, false
	}
	return stored.ID, true
}
