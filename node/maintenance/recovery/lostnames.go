package recovery

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// caughtUpCheck is the interval at which a restored node looks whether it has caught up.
const caughtUpCheck = 250 * time.Millisecond

// FindLostNames waits until a restored node has its whole log again. It then adds the records whose
// private details are newer than the restored vault to the restore report.
func FindLostNames(ctx context.Context, data string, r *records.Reader, log *slog.Logger) {
	report := awaitReport(ctx, data)
	if report == nil {
		return
	}

	found, err := commitmentsBetween(ctx, r, report.Vault.Truncate(time.Millisecond), report.Restored)
	if err == nil {
		err = health.PresumeNamesLost(data, found)
	}
	if err != nil && ctx.Err() == nil {
		log.Warn("cannot list the private details that the restore lost", "error", err)
	}
}

// awaitReport returns the restore report once the node's pause has ended, or nil if there is none.
// A copied node gets its report only when the operator answers that records were lost.
func awaitReport(ctx context.Context, data string) *health.RestoreReport {
	for {
		state := health.ReadRestoreState(data)
		if state.RestoreReport == nil && state.Doubt.IsZero() {
			return nil
		}
		if state.RestoreReport != nil && !datadir.Restored(data) {
			return state.RestoreReport
		}

		select {
		case <-time.After(caughtUpCheck):
		case <-ctx.Done():
			return nil
		}
	}
}

// commitmentsBetween returns the node's own records from a period that commit to vault entries.
func commitmentsBetween(ctx context.Context, r *records.Reader, from, to time.Time) ([]health.LostName, error) {
	f := lostNameFinder{
		attached: map[record.ContentID]int{},
		bookings: map[record.ContentID]book.Event{},
	}
	ledgers := r.Ledgers(ctx)
	for _, l := range ledgers {
		own, ok := l.Own()
		if !ok {
			continue
		}
		for e, err := range l.Store().Log(ctx, own, 0, ledger.MaxSeq) {
			if err != nil {
				return nil, err
			}
			if at := ledger.EntryTime(&e.Header); !at.Before(from) {
				f.add(e, !at.After(to))
			}
		}
	}

	for id, i := range f.attached {
		target, booked := f.bookings[id]
		if !booked {
			var err error
			if target, err = findBookEvent(ctx, ledgers, id); err != nil {
				return nil, fmt.Errorf("find the book entry of a receipt: %w", err)
			}
		}
		describeTarget(&f.found[i], target)
	}
	return f.found, nil
}

// lostNameFinder holds the state of commitmentsBetween.
type lostNameFinder struct {
	found []health.LostName
	// attached maps a transaction or proposal to the index in found that lists all its receipts.
	attached map[record.ContentID]int
	// bookings maps a proposal to the transaction that booked it.
	bookings map[record.ContentID]book.Event
}

// add examines an entry of the node's log. An entry after the period is not listed, but can still book
// a proposal whose receipts are.
func (f *lostNameFinder) add(e *ledger.Entry, inPeriod bool) {
	kind := e.Header.Kind
	if kind != book.Kind && kind != book.KindNote && kind != election.KindVote {
		return
	}
	parsed, err := record.Parse(e.Record)
	if err != nil || parsed.Payload() == nil {
		return
	}

	var event book.Event
	if kind != election.KindVote {
		event = book.Decode(kind, parsed)
	}
	if t, ok := event.Body.(*book.Transaction); ok && t.Proposal != nil {
		f.bookings[*t.Proposal] = event
	}

	name := health.LostName{Kind: kind, Record: e.Header.RecordUUID, Commits: commitmentsOf(parsed.Payload())}
	if !inPeriod || len(name.Commits) == 0 {
		return
	}
	if a, ok := event.Body.(*book.Attachment); ok {
		if i, listed := f.attached[a.Of]; listed {
			f.found[i].Commits = append(f.found[i].Commits, name.Commits...)
			return
		}
		f.attached[a.Of] = len(f.found)
		name.Receipts = true
	}
	describeTarget(&name, event)
	f.found = append(f.found, name)
}

// describeTarget identifies a lost name by a transaction or a proposal. It ignores other events.
func describeTarget(name *health.LostName, event book.Event) {
	switch body := event.Body.(type) {
	case *book.Transaction:
		name.Book = event.Book.String()
		name.Ref = body.Ref
	case *book.Proposal:
		name.Book = event.Book.String()
		name.Proposal = event.Content.String()
	}
}

// findBookEvent returns the book record with a content ID, or the zero event if no ledger has it.
func findBookEvent(ctx context.Context, ledgers []*records.Reader, id record.ContentID) (book.Event, error) {
	for _, l := range ledgers {
		refs, err := l.Store().ByContent(ctx, book.Kind, id)
		if err != nil {
			return book.Event{}, err
		}
		if len(refs) == 0 {
			continue
		}

		e, err := l.Store().Get(ctx, refs[0])
		if err != nil {
			return book.Event{}, err
		}
		return book.DecodePacked(new(record.Checker), book.Kind, e.Record)
	}
	return book.Event{}, nil
}

// commitmentsOf returns the commitments in a book's record or note, or in a voter's registration.
func commitmentsOf(payload *record.Dict) (all []ledger.Hash) {
	one, _ := payload.Get(record.Text("commit"))
	many, _ := payload.Get(record.Text("commits"))
	values, _ := many.(record.List)
	for _, v := range append(values, one) {
		text, _ := v.(record.Text)
		if commit, err := ledger.ParseHash(string(text)); err == nil {
			all = append(all, commit)
		}
	}
	return all
}
