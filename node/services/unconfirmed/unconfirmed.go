// Package unconfirmed lists the records of a node that an earlier network never confirmed, and submits
// them again.
//
// This package is internal to pyvnode, and can change with every release.
//
// Such a record either missed the network's final ledger, and remains in the node's own copy, or is
// stranded in a final ledger that no quorum signed. A node that follows a change of parties with an
// untainted key resubmits its records once. In every other case an administrator decides, because a thief
// of the node's key may have written them.
package unconfirmed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/document"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
)

const (
	// dismissedFile marks an earlier network whose unconfirmed records are no longer listed.
	dismissedFile = "unconfirmed-dismissed"
	// Max is the maximum number of records listed at once. Resubmitting them makes room for the next.
	Max = 10_000

	maxPreview = 200 // characters
	cacheBytes = 1 << 20
)

// Record is a record that was not confirmed when its network ended.
type Record struct {
	Network ledger.Hash    `json:"network"`
	Kind    string         `json:"kind"`
	Header  uuid.UUID      `json:"header"`
	Time    problem.Moment `json:"time"`
	Says    string         `json:"says"`          // a preview
	Why     string         `json:"why,omitempty"` // why it cannot be, or was not, resubmitted

	data   string         // the directory of its network
	packed []byte         // of a plain record
	act    *books.BookAct // of a transaction

	id       recordID     // the record that resubmitting stores
	redated  *record.Dict // the payload of a stranded document; see [redate]
	position int          // see [markSuperseded]

	keyed       bool   // it is a JSON document, which may have been put with a key
	conditional bool   // it is resubmitted only while newest is still true
	newest      string // the place of this party's newest record with its key; empty if there is none
}

// List returns the records of the node's own log that an earlier network never confirmed, oldest
// first, and that were neither resubmitted nor dismissed. It cannot list those of a network whose final
// ledger is missing, so an empty result proves nothing unless [records.Reader.Missing] returns nil.
func List(ctx context.Context, r *records.Reader, b *books.Local) ([]Record, error) {
	positions := map[recordID]int{}
	all, err := listAll(ctx, r, b, positions)
	slices.SortStableFunc(all, func(x, y Record) int { return cmp.Compare(x.position, y.position) })
	if unchecked := markSuperseded(ctx, r, all, positions); unchecked != nil {
		return nil, cmp.Or(err, unchecked)
	}
	return all, err
}

// listAll returns the records for [List], and fills in the positions for [markSuperseded].
func listAll(ctx context.Context, r *records.Reader, b *books.Local, positions map[recordID]int) (all []Record, err error) {
	own, _ := r.Own()
	desk := admission.NewDesk(r.Store(), own)
	listed := map[recordID]bool{} // a resubmitted record can miss the next network's end too
	for _, e := range slices.Backward(slices.Collect(r.History(ctx))) {
		if dismissed(e.Data) {
			continue
		}
		visit := func(entry *ledger.Entry) (more bool, err error) {
			todo, err := plan(ctx, r, entry, positions)
			if err != nil || todo == nil || listed[todo.id] {
				return true, err
			}
			if describe(ctx, todo, e, entry, b, r.Genesis(), desk) {
				listed[todo.id] = true
				all = append(all, *todo)
			}
			return len(all) < Max, nil
		}

		if err := eachStranded(ctx, e, visit); err != nil || len(all) == Max {
			return all, err
		}
		err := eachMissing(ctx, e, visit)
		if err != nil && datadir.NeedsRebuild(err) { // a rebuild does not repair the node's own copy
			return all, cmp.Or(records.CheckOwnCopy(ctx, e.Data), err)
		}
		if err != nil || len(all) == Max {
			return all, err
		}
	}
	return all, nil
}

// plan decides how an entry is to be resubmitted, and adds it to positions. It returns nil if the entry
// needs no resubmitting.
func plan(ctx context.Context, r *records.Reader, entry *ledger.Entry, positions map[recordID]int) (*Record, error) {
	id, err := idOf(entry)
	if err != nil {
		return nil, err
	}
	if _, seen := positions[id]; !seen {
		positions[id] = len(positions)
	}
	one := &Record{id: id, position: positions[id]}

	switch p, err := presenceOf(ctx, r, id); {
	case err != nil || p == settled:
		return nil, err
	case p == absent:
		return one, nil
	}

	parsed, err := record.Parse(entry.Record)
	if err != nil {
		return nil, err
	}
	if document.Of(id.kind, parsed.Payload()) == nil { // original clients would count a copy as a second record
		one.Why = "it is stored, but can no longer be confirmed, and only a JSON document is resubmitted with a new time"
		return one, nil
	}
	if one.id, err = redate(id, parsed.Payload()); err != nil {
		one.Why = problem.MessageOf(err)
		return one, nil
	}
	one.redated = parsed.Payload()
	positions[one.id] = one.position

	// A copy that is stranded in turn is listed with its own network.
	if p, err := presenceOf(ctx, r, one.id); err != nil || p != absent {
		return nil, err
	}
	return one, nil
}

// eachStranded calls visit for each entry of this party's log that is in an earlier network's final
// ledger, but neither confirmed nor final.
func eachStranded(ctx context.Context, e *records.Earlier, visit func(*ledger.Entry) (more bool, err error)) error {
	if e.Certified() || e.Genesis().Quorum == 0 {
		return nil
	}
	if _, err := e.Counted.Update(ctx, time.Now()); err != nil {
		return fmt.Errorf("count the confirmations of an earlier network: %w", err)
	}

	party := e.Reader.PartyKey()
	for entry, err := range e.Store().Log(ctx, party, e.Counted.Log(party).Confirmed, e.Store().Held().Undisputed(party)) {
		if err != nil {
			return err
		}
		if document.IsBuiltIn(entry.Header.Kind) { // see [presenceOf]
			continue
		}
		if more, err := visit(entry); err != nil || !more {
			return err
		}
	}
	return nil
}

// eachMissing calls visit for each entry of the node's log that is in its own copy of an earlier
// ledger, but not in the final one.
func eachMissing(ctx context.Context, e *records.Earlier, visit func(*ledger.Entry) (more bool, err error)) (err error) {
	own, ok := e.Own()
	dir := filepath.Join(e.Data, store.OwnLedgerDir)
	if _, err := os.Lstat(dir); !ok || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, err := pebbledb.Open(dir, pebbledb.Options{ReadOnly: true, MustExist: true, Frugal: true, CacheBytes: cacheBytes})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	s, _, err := store.Open(ctx, db, e.Genesis(), store.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for entry, err := range s.Log(ctx, own, e.Store().Held().Undisputed(own), ledger.MaxSeq) {
		if err != nil {
			return err
		}
		backed, err := isBacked(ctx, e, entry)
		if err != nil {
			return err
		}
		if !backed {
			if more, err := visit(entry); err != nil || !more {
				return err
			}
		}
	}
	return nil
}

// isBacked reports whether an entry counts in the final ledger although its log is frozen before it.
func isBacked(ctx context.Context, e *records.Earlier, entry *ledger.Entry) (bool, error) {
	if e.Store().EvidenceOf(entry.Header.Origin) == nil {
		return false, nil
	}
	standings, err := e.Standings(ctx, []records.Place{records.PlaceOf(entry)})
	return err == nil && standings[0] != nil && standings[0].State.AtLeast(records.Backed), err
}

// describe completes the listing of an entry, and reports whether a person wrote it. current and desk
// belong to the current network.
func describe(
	ctx context.Context, one *Record, e *records.Earlier, entry *ledger.Entry,
	b *books.Local, current *ledger.Genesis, desk *intake.Desk,
) bool {
	h := &entry.Header
	parsed, err := record.Parse(entry.Record)
	if err != nil {
		return false
	}

	// A record that any user could write then must not gain authority by being resubmitted now.
	claims := authority.ReadClaims(h.Kind, parsed.Payload(), admission.Rules)
	need := authority.Needs(&claims, authority.Context{
		Private: e.Genesis().Private || current.Private,
		AtDesk:  h.Kind == election.KindVote && desk.Serves("", claims.Event.BUUID),
	})
	// The node says received and erased again by itself, and lists a file whose record was dropped as not recorded.
	statement := notary.Of(entry)
	isAutomatic := statement != nil && slices.Contains([]notary.Action{notary.Add, notary.Received, notary.Erased}, statement.Action)
	if need.NodeOnly || h.Kind == handover.Kind || isAutomatic {
		return false
	}

	one.Network = h.Network
	one.Kind = h.Kind
	one.Header = h.RecordUUID
	one.Time = problem.Moment{Time: ledger.EntryTime(h)}
	one.data = e.Data
	if text, err := record.AppendJSON(nil, parsed.Payload()); err == nil {
		says := []rune(string(text))
		one.Says = string(says[:min(len(says), maxPreview)])
	}
	if statement != nil {
		one.Says = previewOf(statement)
	}
	event := book.Decode(h.Kind, parsed)
	switch t, isTransaction := event.Body.(*book.Transaction); {
	case isTransaction:
		if one.act, one.Says, err = b.Repost(ctx, event.Book, t); err != nil {
			one.Why = problem.MessageOf(err)
		}
	case statement != nil && (one.redated != nil || !keepsKeys(statement, e.Genesis(), current)):
		one.Why = "it is signed for the keys of the earlier network, so it has to be put, shared or kept again"
	case !need.None() || claims.HasBallot:
		one.Why = "it belongs to the earlier network, so it has to be entered again"
	default:
		one.packed = entry.Record
		one.keyed = statement.HasObject() || (statement == nil && document.Of(h.Kind, parsed.Payload()) != nil)
	}
	return true
}

// previewOf returns the preview of a statement that a user has made about a private record or a file.
func previewOf(s *notary.Statement) string {
	if s.Action == notary.Put {
		return "a private record"
	}
	return fmt.Sprintf("%s: %s, such as %s", s.Action, problem.Plural(len(s.IDs), "file or record", "files or records"), s.IDs[0].Short())
}

// keepsKeys reports whether the parties that a statement names still have the same keys.
func keepsKeys(s *notary.Statement, earlier, current *ledger.Genesis) bool {
	hasChanged := func(key ledger.Origin) bool { return earlier.Names(key) && !current.Names(key) }
	return !hasChanged(s.By) && !slices.ContainsFunc(s.To, hasChanged)
}

// Resubmit writes records to the current network, and returns those that it could not write, with
// the reasons. It writes none twice, and none after a newer record with the same key. some must be in the
// order of [List].
func Resubmit(ctx context.Context, some []Record, w records.Writer, b books.Books) (left []Record, err error) {
	written := map[keyindex.Key]string{}
	for _, one := range some {
		switch {
		case one.Why != "":
		case one.act != nil:
			act := *one.act
			act.Header = &one.Header
			_, err = b.Act(ctx, act, nil)
		default:
			err = resubmitPlain(ctx, w, &one, written)
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err != nil {
			one.Why, err = problem.MessageOf(err), nil
		}
		if one.Why != "" {
			left = append(left, one)
		}
	}
	return left, nil
}

// Count returns how many records of an earlier [List] have been neither resubmitted nor dismissed.
func Count(ctx context.Context, r *records.Reader, listed []Record) (n int) {
	gone := map[string]bool{}
	for i := range listed {
		one := &listed[i]
		if _, known := gone[one.data]; !known {
			gone[one.data] = dismissed(one.data)
		}
		if gone[one.data] {
			continue
		}
		if p, _ := presenceOf(ctx, r, one.id); p != settled { // unreadable counts as missing
			n++
		}
	}
	return n
}

// Dismiss stops listing the records of the networks that some belong to. It deletes nothing.
func Dismiss(some []Record) error {
	for _, one := range slices.CompactFunc(slices.Clone(some), func(a, b Record) bool { return a.data == b.data }) {
		if err := durable.WriteFile(filepath.Join(one.data, dismissedFile), nil, 0o600); err != nil {
			return err
		}
	}
	return nil
}

func dismissed(data string) bool {
	_, err := os.Lstat(filepath.Join(data, dismissedFile))
	return err == nil
}
