package intake

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/time/rate"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/core/records"
)

// SubmitTo adapts the Submit method of a store or network to a [records.Submitter].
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

// Writer appends records to a node's own log, either directly in a data directory or through the
// running node.
type Writer struct {
	genesis *ledger.Genesis
	submit  records.Submitter
	by      authority.Author
	rules   Rules
	privacy Privacy
	desk    *Desk            // nil without a key
	journal *journal.Journal // nil if writes are not journalled
	as      journal.Entry

	submitIf   ConditionalSubmitter // nil unless [Writer.WithConditions] was called
	putPrivate PrivatePutter        // nil unless [Writer.WithPrivate] was called
	packsDir   string               // empty unless [Writer.ProtectingKeys] was called
	combiner   *combiner            // shared by all writers that derive from one

	throttle *throttle     // nil if no user is limited
	limiter  *rate.Limiter // nil if the author is not limited
}

// NewWriter returns a writer for records submitted by the given author.
func NewWriter(g *ledger.Genesis, submit records.Submitter, by authority.Author, rules Rules) *Writer {
	return &Writer{genesis: g, submit: submit, by: by, rules: rules, combiner: &combiner{submit: submit}}
}

// By returns a writer for a different author.
func (w *Writer) By(who authority.Author) *Writer {
	return &Writer{
		genesis:    w.genesis,
		submit:     w.submit,
		submitIf:   w.submitIf,
		putPrivate: w.putPrivate,
		packsDir:   w.packsDir,
		combiner:   w.combiner,
		by:         who,
		rules:      w.rules,
		desk:       w.desk,
	}
}

// Serving returns a writer for a node that may act as a ballot's desk. A vote in such a ballot
// rests on the node's authority, so it requires the desk role, and its entry cites the ballot's
// opening.
func (w *Writer) Serving(desk *Desk) *Writer {
	serving := *w
	serving.desk = desk
	return &serving
}

// Guarding returns a writer that enforces a voter privacy level.
func (w *Writer) Guarding(p Privacy) *Writer {
	guarding := *w
	guarding.privacy = p
	return &guarding
}

// Noting returns a writer that journals each record that carries authority before reporting its
// outcome. as identifies the submitter and channel. A record that cannot be journalled is refused.
func (w *Writer) Noting(j *journal.Journal, as journal.Entry) *Writer {
	noting := *w
	noting.journal, noting.as = j, as
	return &noting
}

// NotedOnce calls do with a writer that does not journal, then writes a single journal line with
// the detail that do returns.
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

// Genesis returns the network's genesis document.
func (w *Writer) Genesis() *ledger.Genesis { return w.genesis }

// Serves reports whether the node serves a ballot.
func (w *Writer) Serves(ballot, buuid string) bool { return w.desk.Serves(ballot, buuid) }

// WriteOne appends one record to the node's own log.
func (w *Writer) WriteOne(ctx context.Context, in records.Input) (records.Outcome, error) {
	all := []pendingRecord{{in: in}}
	one := &all[0]
	w.admit(ctx, &ledger.Checker{Genesis: w.genesis}, one)
	if one.draft == nil {
		return one.out, one.out.Err
	}
	wait, err := w.enqueue(ctx, all, one.draft)
	if err != nil {
		one.setOutcome(store.Appended{Err: err})
	} else {
		one.setOutcome(wait(context.WithoutCancel(ctx))[0]) // a submitted record is stored even if ctx is cancelled
	}
	if noting := w.noteInJournal(ctx, one); noting != nil {
		return one.out, errors.Join(one.out.Err, noting)
	}
	return one.out, one.out.Err
}

// RecordPut is the journal action for a record that carries authority.
const RecordPut = "record put"

// noteInJournal journals the outcome of a record that carries authority. Duplicates change nothing
// and are skipped.
func (w *Writer) noteInJournal(ctx context.Context, one *pendingRecord) error {
	if w.journal == nil || one.need.None() || one.draft == nil || one.out.Fate == records.Duplicate {
		return nil
	}
	e := w.as
	e.What, e.On, e.Detail = RecordPut, one.out.Header.String(), one.need.Says(one.out.Kind)
	return w.journal.Note(ctx, e, one.out.Err)
}

// Submit queues records without admission checks. The caller must already have validated and
// authorised them, as [Writer.WriteOne] and [Writer.Write] do.
func (w *Writer) Submit(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	return w.submit(ctx, drafts...)
}

// Cite sets a draft's required citations unless it already has some.
func (w *Writer) Cite(ctx context.Context, d *ledger.Draft) {
	if d.MustCite == nil {
		claims := authority.ReadClaims(d.Kind, d.Payload, w.rules)
		d.MustCite = w.desk.cites(ctx, &claims)
	}
}
