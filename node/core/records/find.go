package records

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Reference identifies records by header, content ID or position. A content ID can match records of
// several kinds, and a header can also match several records of one kind.
type Reference struct {
	Header  *uuid.UUID
	Content *record.ContentID
	Place   *store.Ref
	network string // the ID of the position's network, or a prefix; may be empty
	hash    string // the hash of the position's entry, or a prefix; may be empty
	text    string
}

// String returns the reference as it was written.
func (r Reference) String() string { return r.text }

// ParseReference parses a record header (a UUID), a content ID (64 hex digits) or a position
// ("origin/seq" or "network/origin/seq"). Each network numbers its logs from zero, so a position
// without a network refers to the newest network that has it. A position may end in "@hash",
// and then names only the entry whose hash starts with those hex digits.
func ParseReference(text string) (Reference, error) {
	r := Reference{text: text}
	if network, place, _ := strings.Cut(text, "/"); isNetworkID(network) && strings.Contains(place, "/") {
		r.network = network
		text = place
	}
	if origin, seq, ok := strings.Cut(text, "/"); ok {
		o, err := ledger.ParseOrigin(origin)
		if err != nil {
			return r, err
		}
		if seq, r.hash, err = cutHash(seq); err != nil {
			return r, err
		}
		n, err := strconv.ParseUint(seq, 10, 64)
		if err != nil {
			return r, fmt.Errorf("place %q: %q is not a sequence number", record.Shorten(text), record.Shorten(seq))
		}
		r.Place = &store.Ref{Origin: o, Seq: n}
		return r, nil
	}
	if id, err := record.ParseContentID(strings.ToLower(text)); err == nil {
		r.Content = &id
		return r, nil
	}
	if len(text) == 36 {
		if id, err := uuid.Parse(text); err == nil {
			r.Header = &id
			return r, nil
		}
	}
	return r, fmt.Errorf("%q is not a record reference: want a header (a UUID), a content ID (64 hex digits) or a place (ORIGIN/SEQ)", record.Shorten(text))
}

// matches reports whether the reference names an entry.
func (r Reference) matches(e *ledger.Entry) (bool, error) {
	h := &e.Header
	switch {
	case r.Header != nil:
		return h.RecordUUID == *r.Header, nil
	case r.Place != nil:
		inNetwork := strings.HasPrefix(h.Network.String(), strings.ToLower(r.network))
		atPlace := *r.Place == store.Ref{Origin: h.Origin, Seq: h.Seq}
		return inNetwork && atPlace && r.accepts(e.Hash), nil
	}

	_, id, err := ContentOf(&store.Stored{Entry: e})
	return id == *r.Content, err
}

// PlaceRef formats a position for [ParseReference]. ended is zero in the current network.
func PlaceRef(ended ledger.Hash, at store.Ref) string {
	if ended.IsZero() {
		return at.String()
	}
	return ended.Short() + "/" + at.String()
}

// Found is an entry that matches a reference.
type Found struct {
	// Fate is Held for the first copy, in canonical order, of a given kind and content, and
	// Duplicate for later copies.
	Fate       Fate             `json:"status"`
	Conflict   bool             `json:"header_conflict"` // records with the same kind and header but different content exist
	Kind       string           `json:"kind"`
	Header     uuid.UUID        `json:"header"`
	ContentID  record.ContentID `json:"content_id"`
	Origin     ledger.Origin    `json:"origin"`
	Party      string           `json:"party,omitempty"` // the permanent name of the origin's party
	Seq        uint64           `json:"seq"`
	Hash       ledger.Hash      `json:"hash"`
	Height     uint64           `json:"height"`
	Time       problem.Moment   `json:"time,omitzero"`        // the entry's timestamp
	RecordTime problem.Moment   `json:"record_time,omitzero"` // the timestamp in the record's header
	Position   uint64           `json:"position"`
	Hops       uint32           `json:"hops"` // 0 unless HopsKnown
	HopsKnown  bool             `json:"hops_known"`
	Arrival    string           `json:"arrival"` // local, link, original-server, gossip, sync, import or unknown
	Disputed   bool             `json:"disputed,omitempty"`
	Dropped    string           `json:"dropped,omitempty"`  // the mark of a dropped record; see [DroppedByFork]
	Standing   *Standing        `json:"standing,omitempty"` // omitted if the network has no cosigners
	Network    ledger.Hash      `json:"network"`
	Ended      ledger.Hash      `json:"ended,omitzero"` // the earlier network that holds it, if not the current one
	// Final means that a quorum signed the final ledger of Ended, so the entry stays whatever its
	// Standing.
	Final  bool            `json:"final,omitempty"`
	Record json.RawMessage `json:"record"`
	JSON   json.RawMessage `json:"json,omitempty"` // the record's JSON document, if it has one
	Packed []byte          `json:"-"`              // the record in the original protocol's packed form

	// Key and Replaces are set if the record was put with replaces.
	Key      string             `json:"key,omitempty"`
	Replaces []record.ContentID `json:"replaces,omitzero"`

	// To and Private are set for a private record. Private is hidden, or the state of its document.
	To      []string `json:"to,omitzero"`
	Private string   `json:"private,omitempty"`
}

// Find returns the entries that match a reference, restricted to kind if it is not empty. They are in
// canonical order, oldest network first, except that disputed entries come last unless they are backed.
// It returns [store.ErrNotFound] if there are none.
func (r *Reader) Find(ctx context.Context, ref Reference, kind string) ([]Found, error) {
	entries, err := r.locate(ctx, ref, kind)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("%s: %w", ref, store.ErrNotFound)
	}

	counted, unbacked, err := r.splitByBacking(ctx, entries)
	if err != nil {
		return nil, err
	}

	found := make([]Found, len(entries))
	for i, e := range slices.Concat(counted, unbacked) {
		if found[i], err = r.describe(ctx, e); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// Presence reports whether a reference matches a stored record.
type Presence struct {
	Ref   string   `json:"ref"`
	Held  bool     `json:"held"`
	Kinds []string `json:"kinds"` // kinds of the matching records, sorted
}

// Have returns the kinds of the stored records that match a reference, restricted to kind if it is
// not empty.
func (r *Reader) Have(ctx context.Context, ref Reference, kind string) (Presence, error) {
	p := Presence{Ref: ref.String(), Kinds: []string{}}
	entries, err := r.locate(ctx, ref, kind)
	if err != nil {
		return p, err
	}
	for _, e := range entries {
		p.Kinds = append(p.Kinds, e.Header.Kind)
	}
	slices.Sort(p.Kinds)
	p.Kinds = slices.Compact(p.Kinds)
	p.Held = len(p.Kinds) > 0
	return p, nil
}

// locate returns the entries of all networks that match a reference, in canonical order.
func (r *Reader) locate(ctx context.Context, ref Reference, kind string) (all []*store.Stored, err error) {
	if ref.network != "" {
		in, err := r.FindNetwork(ctx, ref.network)
		if err != nil {
			return nil, err
		}
		if all, err = in.matches(ctx, ref, kind); err != nil {
			return nil, err
		}
		return FilterByHash(ref, all)
	}

	var differs error
	for _, l := range slices.Backward(r.Ledgers(ctx)) {
		entries, err := l.matches(ctx, ref, kind)
		if err != nil {
			return nil, err
		}
		if entries, err = FilterByHash(ref, entries); err != nil {
			differs = err // returned unless an earlier network has the entry
		}
		all = append(entries, all...)
		if ref.Place != nil && len(all) > 0 {
			return all, nil
		}
	}
	return all, differs
}

// Shadowed returns the other networks that have an entry at the position that ref names, if ref does
// not name its network. found is the entry that ref resolved to.
func (r *Reader) Shadowed(ctx context.Context, ref Reference, found *Found) (networks []ledger.Hash) {
	if ref.Place == nil || ref.network != "" || ref.hash != "" {
		return nil
	}
	for e := range r.InNetwork(ctx, found.Ended).History(ctx) {
		if _, err := store.EntriesAt(ctx, e.s, *ref.Place); err == nil {
			networks = append(networks, e.ended)
		}
	}
	return networks
}

// withHeader returns the entries of all networks with a kind and header, oldest network first.
func (r *Reader) withHeader(ctx context.Context, kind string, header uuid.UUID) (all []*store.Stored, err error) {
	for _, l := range r.Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, l.s)
		if err != nil {
			return nil, err
		}
		if c.Count(kind) == 0 {
			continue
		}

		entries, err := c.ByHeader(ctx, kind, header)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}

// compare orders entries by network, and canonically within one.
func (r *Reader) compare(ctx context.Context, a, b *ledger.Entry) int {
	if a.Header.Network == b.Header.Network {
		return ledger.CompareCanonical(a, b)
	}
	all := r.Ledgers(ctx)
	return cmp.Compare(slices.Index(all, r.holder(ctx, a)), slices.Index(all, r.holder(ctx, b)))
}

// matches returns the entries of this ledger that match a reference, in canonical order.
func (r *Reader) matches(ctx context.Context, ref Reference, kind string) ([]*store.Stored, error) {
	c, err := store.CatalogOf(ctx, r.s)
	switch {
	case err != nil:
		return nil, err
	case ref.Place != nil:
		entries, err := c.At(ctx, *ref.Place)
		return slices.DeleteFunc(entries, func(e *store.Stored) bool { return kind != "" && e.Header.Kind != kind }), err
	case ref.Content != nil:
		return c.ByContent(ctx, kind, *ref.Content)
	case kind != "":
		return c.ByHeader(ctx, kind, *ref.Header)
	}

	var all []*store.Stored
	for _, kind := range c.Kinds() {
		entries, err := c.ByHeader(ctx, kind, *ref.Header)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	slices.SortFunc(all, func(a, b *store.Stored) int { return ledger.CompareCanonical(a.Entry, b.Entry) })
	return all, nil
}

// summarise returns the fields of a result that the entry alone determines.
func (r *Reader) summarise(ctx context.Context, e *store.Stored) (Found, error) {
	parsed, id, err := ContentOf(e)
	if err != nil {
		return Found{}, err
	}
	text, err := parsed.MarshalJSON()
	if err != nil {
		return Found{}, err
	}

	h := &e.Header
	in := r.holder(ctx, e.Entry)
	doc, update := document.Split(h.Kind, h.RecordUUID, parsed.Payload())
	f := Found{
		Kind:       h.Kind,
		Header:     h.RecordUUID,
		ContentID:  id,
		Origin:     h.Origin,
		Party:      in.PartyNames(ctx).Of(h.Origin),
		Seq:        h.Seq,
		Hash:       e.Hash,
		Height:     h.Height,
		Time:       problem.Moment{Time: ledger.EntryTime(h)},
		RecordTime: problem.Moment{Time: record.HeaderTime(h.RecordUUID)},
		Disputed:   in.s.Disputed(e.Ref()),
		Network:    h.Network,
		Ended:      in.ended,
		Record:     text,
		JSON:       doc,
		Packed:     e.Record,
	}
	if f.To = in.RecipientsOf(ctx, e.Entry); f.To != nil {
		f.Private = hidden
	}
	if update != nil {
		f.Key = update.Key
		f.Replaces = append([]record.ContentID{}, update.Replaces...)
	}
	return f, nil
}

// describe builds the result for an entry, checking for duplicates and header conflicts.
func (r *Reader) describe(ctx context.Context, e *store.Stored) (Found, error) {
	f, err := r.summarise(ctx, e)
	if err != nil {
		return Found{}, err
	}

	h := &e.Header
	in := r.holder(ctx, e.Entry)
	f.Fate = Held
	f.Position = e.Position
	f.Final = r.IsFinal(ctx, in.ended, e.Ref())
	f.setRoute(in.routeOf(e))

	ofKind, err := in.sequenceOf(ctx, h.Kind)
	if err != nil {
		return Found{}, err
	}
	f.Position += ofKind.offset()

	standings, err := in.Standings(ctx, []Place{PlaceOf(e.Entry)})
	if err != nil {
		return Found{}, err
	}
	f.Standing = standings[0]

	named, err := r.withHeader(ctx, h.Kind, h.RecordUUID) // copies share the header
	if err != nil {
		return Found{}, err
	}
	for _, other := range named {
		if other.Hash == e.Hash {
			continue
		}
		_, otherID, err := ContentOf(other)
		switch {
		case err != nil:
			return Found{}, err
		case otherID != f.ContentID:
			f.Conflict = true
		case r.compare(ctx, other.Entry, e.Entry) < 0:
			f.Fate = Duplicate
		}
	}
	return f, nil
}

// ContentOf parses an entry's record and returns it with its content ID.
func ContentOf(e *store.Stored) (*record.Record, record.ContentID, error) {
	r, err := record.Parse(e.Record)
	if err != nil {
		return nil, record.ContentID{}, fmt.Errorf("entry %v/%d: %w", e.Header.Origin, e.Header.Seq, err)
	}
	id, err := r.ContentID()
	return r, id, err
}

// TextField returns a field of a record's payload if it is text.
func TextField(r *record.Record, name string) string {
	v, _ := r.Payload().Get(record.Text(name))
	text, _ := v.(record.Text)
	return string(text)
}
