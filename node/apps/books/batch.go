package books

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Booking is the progress label used while a batch is written.
const Booking = "booking"

// actBatch writes a batch, or only simulates it in a dry run.
func (k *Local) actBatch(ctx context.Context, a *BookAct, p problem.Progress) (*BookActed, error) {
	out := &BookActed{DryRun: a.DryRun, Balances: []BalanceChange{}, Warnings: []string{}, MustCite: []records.Place{}, Batch: make([]BatchedAct, len(a.Batch))}
	toMake, err := k.simulateBatch(ctx, a, out)
	if err == nil {
		err = k.checkBatchBooks(ctx, a, out.Book.ID)
	}
	if err != nil || a.DryRun {
		return out, err
	}
	for i := range out.Batch {
		if why := out.Batch[i].Refused; why != nil {
			refused := *why
			refused.Detail = fmt.Sprintf("record %d of %d: %s", i+1, len(a.Batch), why.Detail)
			return nil, &refused
		}
	}
	if k.writer == nil {
		return nil, errors.ErrUnsupported
	}
	return out, k.writer.NotedOnce(ctx, out.Book.ID.String(), func(w records.Writer) (string, error) {
		written := 0
		_, err := w.Write(ctx, records.MakeAll(ctx, w.Genesis(), toMake), true, func(o records.Outcome) error {
			if o.Fate != records.Stored {
				return o.Err
			}
			written++
			result := o.Result("")
			one := &out.Batch[o.Line-1]
			one.ID, one.Put = o.ContentID, &result
			p.Tell(problem.Work{What: Booking, Unit: "records", Done: uint64(written), Total: uint64(len(toMake))})
			return nil
		})
		return problem.Plural(written, "record", "records") + " of kind " + book.Kind, err
	})
}

// simulateBatch applies the records of a batch in order to a copy of the book, and returns the
// records to mint. Each record has one of four outcomes in out.Batch:
//
//   - The ledger already has its header: it is skipped, and reported as it was written.
//   - An earlier record of the batch has its header: it is refused.
//   - The book refuses it: it has no effect on the records after it.
//   - The book accepts it: the records after it see its effect.
//
// For example, after a gift of 10 to an empty account that allows no overdraft, a payment of 11 is
// refused, and a payment of 4 then leaves 6. Any error other than a refusal ends the simulation.
func (k *Local) simulateBatch(ctx context.Context, a *BookAct, out *BookActed) (toMake []records.ToMake, err error) {
	own, _ := k.reader.Own()
	err = k.view(ctx, a.Book, nil, func(v *bookView) error {
		out.Book = v.BookName
		v.Rehearse(func(copied *book.Book, play func(book.Event) book.Outcome) {
			ahead := v.batchView(copied)
			s := &batchSimulation{
				local:   k,
				own:     own,
				batch:   a,
				ahead:   ahead,
				play:    ahead.refreshingCaches(play),
				headers: batchHeaders{},
			}
			for i := range a.Batch {
				if err = s.apply(ctx, i, &out.Batch[i]); err != nil {
					return
				}
			}

			toMake = s.toMake
			if a.DryRun {
				out.Shortfalls = ahead.shortfallsSince(v)
			}
		})
		return err
	})
	return toMake, err
}

// batchView returns a view of the copy of v's book on which a batch is simulated.
func (v *bookView) batchView(copied *book.Book) *bookView {
	return &bookView{
		Book:     copied,
		BookName: v.BookName,
		shelf:    v.shelf,
		link:     v.link,
		parties:  v.parties,
		other:    v.other,
		words:    v.words,
		named:    v.named,
		all:      v.all,
		inBatch:  true,
	}
}

// batchSimulation is the state of a batch while its records are applied to a copy of the book.
type batchSimulation struct {
	local   *Local
	own     ledger.Origin
	batch   *BookAct
	ahead   *bookView
	play    func(book.Event) book.Outcome
	headers batchHeaders
	toMake  []records.ToMake
}

// apply simulates the batch's i-th record, and stores its outcome in result. A refusal is an
// outcome, and not an error.
func (s *batchSimulation) apply(ctx context.Context, i int, result *BatchedAct) error {
	one := s.batch.Batch[i] // The copy keeps the new header out of the caller's request.
	if one.Header == nil && s.batch.Header != nil {
		one.Header = itemHeader(*s.batch.Header, i)
	}

	done, err := s.local.writtenBefore(ctx, &one)
	if err != nil {
		return err
	}
	if done != nil {
		result.ID, result.Put = done.ID, done.Put
		if s.batch.Header != nil {
			result.Warnings = done.Warnings
		}
		return nil
	}

	if result.Refused = s.headers.claim(&one, i); result.Refused != nil {
		return nil
	}

	plan := &BookActed{}
	made, err := s.ahead.planNext(plan, s.own, &one, s.play)
	if errors.As(err, &result.Refused) {
		return nil
	}
	if err != nil {
		return err
	}

	// A dry run drops the records, whose payloads take most of a batch's memory.
	if !s.batch.DryRun {
		made.Line = i + 1
		s.toMake = append(s.toMake, made)
	}
	result.ID, result.Ref = plan.ID, plan.Ref
	result.MayBe = plan.MayBe
	result.Balances, result.Warnings, result.Breaches = plan.Balances, plan.Warnings, plan.Breaches
	return nil
}

// refreshingCaches wraps a rehearsal's play function, so that the view's caches include each record
// that is played.
func (v *bookView) refreshingCaches(play func(book.Event) book.Outcome) func(book.Event) book.Outcome {
	return func(e book.Event) book.Outcome {
		v.clearings = nil
		switch body := e.Body.(type) {
		case *book.Attachment:
			v.attachments = nil
		case *book.Cited:
			v.cited = nil
		case *book.Rename: // bookings carry the labels of their holders
			v.booked = nil
		case *book.Booking:
			v.applyBooking(e.Content, body)
		}
		return play(e)
	}
}

// batchHeaders maps the headers that a batch has used so far to the indexes of their records.
type batchHeaders map[kindAndHeader]int

type kindAndHeader struct {
	kind   string
	header uuid.UUID
}

// claim reserves the header of a batch's i-th record, or returns a refusal if an earlier record has
// it. The ledger would reject only the second record, and leave the batch partly written.
func (h batchHeaders) claim(a *BookAct, i int) *problem.RefusedError {
	if a.Header == nil {
		return nil
	}

	key := kindAndHeader{a.kind(), *a.Header}
	if first, taken := h[key]; taken {
		return problem.Refuse(problem.ClassFailure, "header-conflict", "use a new header for each record",
			"record %d of the batch has the same header", first+1)
	}
	h[key] = i
	return nil
}

// planNext plans one record of a batch.
func (v *bookView) planNext(plan *BookActed, own ledger.Origin, a *BookAct, play func(book.Event) book.Outcome) (toMake records.ToMake, err error) {
	if a.Create != nil || a.Continue != nil || a.Upgrade || a.Approve != "" || a.Reject != nil || a.Batch != nil {
		return toMake, problem.Refuse(problem.ClassUsage, "usage", "write it by itself", "a batch can contain only records by the writer of a single book")
	}
	if a.Correct != nil || a.Opening != nil {
		return toMake, problem.Refuse(problem.ClassUsage, "usage", "write it by itself",
			`a batch cannot contain "correct" or "opening", because each can write several records`)
	}
	if err := a.ensureHeader(); err != nil {
		return toMake, err
	}
	return v.planRecord(plan, own, a, play)
}

// itemHeader derives the header of a batch's record, so that a repeated batch is written once.
func itemHeader(batch uuid.UUID, item int) *uuid.UUID {
	sum := sha256.Sum256(strconv.AppendInt(batch[:], int64(item), 10))
	// Keep the first nine bytes, which hold the time, version and variant.
	copy(batch[9:], sum[:])
	return &batch
}
