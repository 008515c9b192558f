package intake

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/access/authority"
	"pyvnode/node/access/journal"
	"pyvnode/node/records"
)

// SubmitTo makes a submitter of a method Submit, that of a store or of a network over one.
func SubmitTo(submit func(context.Context, ...*ledger.Draft) (store.Pending, error)) records.Submitter {
	return func(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
		pending, err := submit(ctx, drafts...)
		if err != nil {
			return nil, err
		}
		return func(ctx context.Context) []store.Appended {
			result, err := pending.Wait(ctx)
			if result.Appended == nil {
				result.Appended = slices.Repeat([]store.Appended{{Err: err}}, len(drafts))
			}
			return result.Appended
		}, nil
	}
}

// Writer puts records into a node's own log: into the ledger of a data directory, or through the
// node that runs on it.
type Writer struct {
	genesis *ledger.Genesis
	submit  records.Submitter
	by      authority.Author
	privacy Privacy
	desk    *Desk            // nil without a key
	journal *journal.Journal // nil if nothing is noted
	as      journal.Entry
}

// NewWriter returns a writer for what somebody brings.
func NewWriter(g *ledger.Genesis, submit records.Submitter, by authority.Author) *Writer {
	return &Writer{genesis: g, submit: submit, by: by}
}

// By returns the writer for what somebody else brings.
func (w *Writer) By(who authority.Author) *Writer {
	by := NewWriter(w.genesis, w.submit, who)
	by.desk = w.desk
	return by
}

// Serving returns a writer of a node that may serve ballots as a desk: a vote in one of them rests
// on the node's word, so it takes the desk's role. What it writes of votes cites their opening.
func (w *Writer) Serving(desk *Desk) *Writer {
	serving := *w
	serving.desk = desk
	return &serving
}

// Guarding returns a writer that refuses votes that say who their voter is.
func (w *Writer) Guarding(p Privacy) *Writer {
	guarding := *w
	guarding.privacy = p
	return &guarding
}

// Noting returns a writer that notes in a journal the records that carry authority, each before its
// outcome is told. The entry says who brings them by which way. What cannot be noted is refused.
func (w *Writer) Noting(j *journal.Journal, as journal.Entry) *Writer {
	noting := *w
	noting.journal, noting.as = j, as
	return &noting
}

// NotedOnce calls do with a writer that notes nothing, and notes in the journal once what do says that
// it did.
func (w *Writer) NotedOnce(ctx context.Context, on string, do func(records.Writer) (detail string, err error)) error {
	if w.journal == nil {
		_, err := do(w)
		return err
	}
	if err := w.journal.Ready(RecordPut); err != nil {
		return err
	}
	quiet := *w
	quiet.journal = nil
	detail, err := do(&quiet)
	entry := w.as
	entry.What, entry.On, entry.Detail = RecordPut, on, detail
	return errors.Join(err, w.journal.Note(ctx, entry, err))
}

// Genesis returns the document that founds the node's network.
func (w *Writer) Genesis() *ledger.Genesis { return w.genesis }

// Serves says which ballots the node serves.
func (w *Writer) Serves(ballot, buuid string) bool { return w.desk.Serves(ballot, buuid) }

// WriteOne puts one record into the node's own log.
func (w *Writer) WriteOne(ctx context.Context, in records.Input) (records.Outcome, error) {
	one := writing{in: in}
	w.admit(ctx, &ledger.Checker{Genesis: w.genesis}, &one)
	if one.draft == nil {
		return one.out, one.out.Err
	}
	wait, err := w.submit(ctx, one.draft)
	if err != nil {
		one.out.Fate, one.out.Err = records.Failed, err
	} else {
		one.setOutcome(wait(context.WithoutCancel(ctx))[0]) // what is on its way gets stored
	}
	if noting := w.noteInJournal(ctx, &one); noting != nil {
		return one.out, errors.Join(one.out.Err, noting)
	}
	return one.out, one.out.Err
}

// RecordPut is what the journal says of a record that carries authority.
const RecordPut = "record put"

// noteInJournal notes what became of a record that carries authority. A duplicate changed nothing.
func (w *Writer) noteInJournal(ctx context.Context, one *writing) error {
	if w.journal == nil || one.need.None() || one.draft == nil || one.out.Fate == records.Duplicate {
		return nil
	}
	e := w.as
	e.What, e.On, e.Detail = RecordPut, one.out.Header.String(), one.need.Says(one.out.Kind)
	return w.journal.Note(ctx, e, one.out.Err)
}

// Submit sends records on their way that the caller has checked, and may put. [Writer.WriteOne] and [Writer.Write] check
// them.
func (w *Writer) Submit(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	return w.submit(ctx, drafts...)
}

// Cite says in a draft what its entry has to cite, unless it says so itself.
func (w *Writer) Cite(ctx context.Context, d *ledger.Draft) {
	if d.MustCite == nil {
		claims := authority.ReadClaims(d.Kind, d.Payload)
		d.MustCite = w.desk.cites(ctx, d.Kind, &claims)
	}
}
