package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

// WaitFlags implements --wait. It tracks only the newest stored entry of each log, because
// confirming an entry also confirms those before it.
type WaitFlags struct {
	Want    string
	timeout time.Duration
	newest  map[logID]awaitedRecord
	own     ledger.Origin   // set once a record is stored
	private []ledger.Hash   // the content IDs of private records, with --wait received
	Others  []records.Place // additional entries to wait for
	// LikeAPI counts recorded entries as confirmed if the network has no cosigners. Without LikeAPI,
	// waiting in such a network is a usage error.
	LikeAPI bool
}

// waitReceipt is the value of --wait that asks for confirmation and then for a receipt.
const waitReceipt = "receipt"

// logID names a log in the current network, or in an earlier one.
type logID struct {
	ended  ledger.Hash
	origin ledger.Origin
}

// awaitedRecord is a record in a log. After a fork, only its content tells which branch it is on.
type awaitedRecord struct {
	seq     uint64
	content record.ContentID
	// hash is the hash of the record's entry. It is zero for a duplicate, whose entry must be
	// looked up.
	hash ledger.Hash
}

// AddFlags adds --wait and --timeout.
func (w *WaitFlags) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&w.Want, "wait", "", "wait until the records are backed or confirmed")
	flags.DurationVar(&w.timeout, "timeout", time.Minute, "how long to wait with --wait")
}

// Add tracks the place of a stored or duplicate record.
func (w *WaitFlags) Add(out records.Outcome) {
	ref := out.Ack.Ref
	switch out.Fate {
	case records.Stored:
		w.own = ref.Origin
	case records.Duplicate:
		ref = out.Held
	default:
		return
	}
	if out.IsPrivate && w.Want == string(client.Received) {
		w.private = append(w.private, ledger.Hash(out.ContentID))
	}
	if w.newest == nil {
		w.newest = map[logID]awaitedRecord{}
	}
	id := logID{out.Ended, ref.Origin}
	if ref.Seq >= w.newest[id].seq {
		w.newest[id] = awaitedRecord{ref.Seq, out.ContentID, out.Ack.Hash}
	}
}

// PutAndWait calls put and then waits as --wait asks. It fails before put if the wait could never
// succeed.
func (a *App) PutAndWait(ctx context.Context, w *WaitFlags, put func() error) error {
	if w.Want == "" || w.Want == string(records.Recorded) {
		return put()
	}
	if w.Want == string(client.Received) {
		return a.putAndDeliver(ctx, w, put)
	}
	return a.putAndWaitFor(ctx, w, records.State(w.Want), put)
}

// putAndDeliver waits until the records are confirmed, and the recipients of the private ones say received.
func (a *App) putAndDeliver(ctx context.Context, w *WaitFlags, put func() error) error {
	deadline := time.Now().Add(w.timeout)
	return a.WithClient(ctx, func(c *localapi.Client) error {
		if err := a.putAndWaitFor(ctx, w, records.Confirmed, put); err != nil {
			return err
		}
		for ids := range slices.Chunk(w.private, client.MaxBatch) {
			if _, err := localapi.Call(ctx, c, fileops.AwaitReceived, files.Delivery{IDs: ids, Timeout: time.Until(deadline)}, nil); err != nil {
				return err
			}
		}
		if w.private != nil {
			a.Talk("Each recipient says received.")
		}
		return nil
	})
}

func (a *App) putAndWaitFor(ctx context.Context, w *WaitFlags, want records.State, put func() error) error {
	if w.Want == waitReceipt {
		want = records.Confirmed
	}
	if want != records.Backed && want != records.Confirmed {
		return terminal.UsageError(fmt.Sprintf("--wait %q: want backed or confirmed", w.Want), "recorded, receipt and received are valid too")
	}
	if w.timeout <= 0 {
		return terminal.UsageError(fmt.Sprintf("--timeout %v: want a time such as 30s", w.timeout), "")
	}
	g, err := a.OwnGenesis()
	if err != nil {
		return err
	}
	if g.Quorum == 0 && (w.LikeAPI || w.Want == waitReceipt) { // the node signs receipts by itself
		if err := put(); err != nil {
			return err
		}
		return a.checkEarlier(ctx, w, want)
	}
	if g.Quorum == 0 {
		return terminal.UsageError("--wait: nobody cosigns in this network, so nothing is ever backed", "see: pyvnode network show")
	}
	return a.WithClient(ctx, func(c *localapi.Client) error {
		if err := put(); err != nil {
			return err
		}

		deadline := time.Now().Add(w.timeout)
		if err := a.wait(ctx, c, w, want); err != nil || w.Want != waitReceipt {
			return err
		}
		ctx, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		return w.awaitReceipts(ctx, c)
	})
}

// checkEarlier returns an error if a tracked record is a duplicate of one that is stranded in an
// earlier network, which may have had cosigners even if the current one has none.
func (a *App) checkEarlier(ctx context.Context, w *WaitFlags, want records.State) error {
	for id, last := range w.newest {
		if id.ended.IsZero() {
			continue
		}
		f, err := a.entryOf(ctx, id, last)
		if err != nil {
			return err
		}
		if err := checkNotStranded(f, want); err != nil {
			return err
		}
	}
	return nil
}

// checkNotStranded returns an error if an entry's network ended before the entry reached the wanted state.
func checkNotStranded(f records.Found, want records.State) error {
	if f.Final || f.Standing == nil || f.Standing.State.AtLeast(want) {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "network-ended", "write it again with a new time, or a new header",
		"the record is stored%s, which ended before it was %s", InNetwork(f.Ended), want)
}

// awaitReceipts waits until each tracked entry has a receipt.
func (w *WaitFlags) awaitReceipts(ctx context.Context, c *localapi.Client) error {
	for id, last := range w.newest {
		if err := records.AwaitReceipt(ctx, localapi.ReceiptsIn(c, id.ended), store.Ref{Origin: id.origin, Seq: last.seq}); err != nil {
			return err
		}
	}
	for _, at := range w.Others {
		if err := records.AwaitReceipt(ctx, c.Receipt, store.Ref{Origin: at.Origin, Seq: at.Seq}); err != nil {
			return err
		}
	}
	return nil
}

// wait waits for each tracked entry to reach the wanted state, and prints it when it does.
func (a *App) wait(ctx context.Context, c *localapi.Client, w *WaitFlags, want records.State) error {
	limited, cancel := context.WithTimeout(ctx, w.timeout)
	defer cancel()
	places := slices.Clone(w.Others)
	for id, last := range w.newest {
		seq := last.seq
		if !last.hash.IsZero() { // opening the ledger would take longer than the confirmation
			places = append(places, records.Place{Origin: id.origin, Seq: seq, Hash: last.hash})
			continue
		}

		f, err := a.entryOf(ctx, id, last)
		switch {
		case err != nil:
		case id.ended.IsZero():
			places = append(places, records.Place{Origin: f.Origin, Seq: seq, Hash: f.Hash})
		case f.Standing == nil, f.Final && !f.Standing.State.AtLeast(want):
			// Waiting is pointless: either no cosigner will vouch for the entry, or none needs to.
			a.Talk("%s is final%s", PlaceText(f.Origin, seq), InNetwork(id.ended))
		case f.Standing.State.AtLeast(want):
			err = a.printStanding(f.Origin, seq, *f.Standing)
		default:
			err = checkNotStranded(f, want)
		}
		if err != nil {
			return err
		}
	}

	// Only a wait for the node's own log hurries the cosigners, who then confirm the other logs too.
	if i := slices.IndexFunc(places, func(at records.Place) bool { return at.Origin == w.own }); i > 0 {
		places[0], places[i] = places[i], places[0]
	}
	for _, at := range places {
		s, err := c.Wait(limited, at, want)
		switch {
		case errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil:
			return &terminal.Failure{
				Code: terminal.ExitPending, Reason: "not-" + string(want),
				Message: fmt.Sprintf("the record is stored, but after %v not %s: entry %s is %v", w.timeout, want, PlaceText(at.Origin, at.Seq), s),
				Hint:    "see who is offline: pyvnode status; the record stays stored, and needs no second put",
			}
		case err != nil:
			return err
		}
		if err := a.printStanding(at.Origin, at.Seq, s); err != nil {
			return err
		}
	}
	return nil
}

// entryOf returns the entry that holds an awaited record.
func (a *App) entryOf(ctx context.Context, id logID, wanted awaitedRecord) (at records.Found, err error) {
	ref, err := records.ParseReference(records.PlaceRef(id.ended, store.Ref{Origin: id.origin, Seq: wanted.seq}))
	if err != nil {
		return at, err
	}
	err = a.WithReader(ctx, func(r *records.Reader) error {
		found, err := r.Find(ctx, ref, "")
		if err != nil {
			return err
		}
		i := slices.IndexFunc(found, func(f records.Found) bool { return f.ContentID == wanted.content })
		if i < 0 {
			return records.HistoryDiffers(*ref.Place)
		}
		at = found[i]
		return nil
	})
	return at, err
}

func (a *App) printStanding(o ledger.Origin, seq uint64, s records.Standing) error {
	result := struct {
		Origin   ledger.Origin    `json:"origin"`
		Seq      uint64           `json:"seq"`
		Standing records.Standing `json:"standing"`
	}{o, seq, s}
	return a.Say(result, "%s %s", s.State, PlaceText(o, seq))
}
