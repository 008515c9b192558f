package health

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Parties could hide a rewrite by handing the rewritten ledger over to a successor network: a node
// then takes that ledger as final, and sets its own copy aside. A final ledger cannot gain evidence,
// so the proof is derived from the two copies. It is also saved in [EvidenceDir], because a backup
// without secrets leaves out the node's own copy.

// DroppedFork is a party's fork of which an earlier network's final ledger shows nothing.
type DroppedFork struct {
	audit.Fork
	Proof *proof.Evidence
}

// Dropped is the difference between an earlier network's final ledger and the copy that it replaced.
type Dropped struct {
	Forks []DroppedFork
	// Omissions warns of records that were final in the copy, and that the final ledger simply lacks.
	// Nobody signed anything that contradicts them, so there is no evidence. It also warns of records
	// that a rebuild of the copy had saved, and that the final ledger lacks.
	Omissions []Warning
}

// RecordsDropped is the reason of [Dropped.Omissions].
const RecordsDropped = "records-dropped"

// droppedCache is the database cache for comparing two copies, in bytes. Few entries are read.
const droppedCache = 1 << 20

// FindDropped compares an earlier network's final ledger with the copy that it replaced, if there is
// one in data, that network's data directory.
func FindDropped(ctx context.Context, data string, final *store.Store) (d Dropped, err error) {
	if !hasReplacedCopy(data) {
		return d, nil
	}
	err = store.WithOwnCopy(ctx, data, final.Genesis(), func(own *store.Store) (err error) {
		d, err = compareCopies(ctx, data, own, final)
		return err
	})
	return d, err
}

func compareCopies(ctx context.Context, data string, own, final *store.Store) (d Dropped, err error) {
	g := final.Genesis()
	counted := livecount.New(own, ledger.Origin{})
	for _, party := range slices.SortedFunc(slices.Values(g.Named()), ledger.Origin.Compare) {
		fork, err := droppedFork(ctx, party, own, final, counted)
		if err != nil {
			return d, fmt.Errorf("compare the log of %s: %w", g.Parties.Of(party), err)
		}
		if fork != nil {
			d.Forks = append(d.Forks, *fork)
			continue
		}

		omitted, err := countOmitted(ctx, party, own, final, counted)
		if err != nil {
			return d, fmt.Errorf("read the log of %s: %w", g.Parties.Of(party), err)
		}
		if omitted > 0 {
			records := problem.Plural(omitted, "final record", "final records")
			d.Omissions = append(d.Omissions, omissionWarning(data, g, party, records))
		}
	}

	unmatched, err := savedOmissions(ctx, data, final, d.Forks)
	d.Omissions = append(d.Omissions, unmatched...)
	return d, err
}

// savedOmissions returns a warning for each party with records that a rebuild saved before the network
// ended, and that the final ledger lacks. It skips logs with known forks. It creates no fork evidence,
// because the saved entries may belong to a history that all parties have lost.
func savedOmissions(ctx context.Context, data string, final *store.Store, forks []DroppedFork) (all []Warning, err error) {
	lacking := map[ledger.Origin]int{}
	err = salvage.EachLacking(ctx, filepath.Join(data, store.OwnLedgerDir), final, func(e *ledger.Entry) {
		if isRecord(e) {
			lacking[e.Header.Origin]++
		}
	})
	if err != nil {
		return nil, fmt.Errorf("compare the entries that a rebuild has saved: %w", err)
	}
	for _, f := range forks {
		delete(lacking, f.Origin)
	}

	g := final.Genesis()
	for _, party := range slices.SortedFunc(slices.Values(g.Named()), ledger.Origin.Compare) {
		if lacking[party] > 0 {
			records := problem.Plural(lacking[party], "signed record", "signed records")
			w := omissionWarning(data, g, party, records)
			w.Message += " saved in a rebuild, so that history may have been rewritten"
			all = append(all, w)
		}
	}
	return all, nil
}

// isRecord reports whether an entry is neither a witness entry nor a handover entry.
func isRecord(e *ledger.Entry) bool {
	return e.Header.Kind != ledger.KindWitness && e.Header.Kind != handover.Kind
}

// countOmitted returns how many records of a party were final in own, and come after the end of its log
// in final.
func countOmitted(ctx context.Context, party ledger.Origin, own, final *store.Store, counted *livecount.Ledger) (n int, err error) {
	from, to := final.Held().Undisputed(party), own.Held().Undisputed(party)
	if from >= to || final.EvidenceOf(party) != nil {
		return 0, nil
	}

	g := own.Genesis()
	for e, err := range own.Log(ctx, party, from, to) {
		if err != nil {
			return 0, err
		}
		if !isRecord(e) {
			continue
		}

		if _, err := counted.Update(ctx, time.Now()); err != nil {
			return 0, err
		}
		if g.OnlyWriter(party) || (g.Quorum > 0 && counted.Standing(party, e.Header.Seq, e.Hash).Confirmed) {
			n++
		}
	}
	return n, nil
}

func omissionWarning(data string, g *ledger.Genesis, party ledger.Origin, records string) Warning {
	return Warning{
		Reason: RecordsDropped,
		Message: fmt.Sprintf("the successor of network %s leaves out %s of %s that this node had",
			g.Network().Short(), records, g.Parties.Of(party)),
		Hint: "ask its founder why. The records are still in " + filepath.Join(data, store.OwnLedgerDir) +
			", and lists and exports can include them as dropped records. To end this warning, stop the node and move that directory to a safe place. " +
			"Before that, resubmit this node's own missing records, which are read from there",
		ToDo: problem.Do(problem.ListUnconfirmed),
	}
}

func hasReplacedCopy(data string) bool {
	_, err := os.Lstat(filepath.Join(data, store.OwnLedgerDir))
	return data != "" && !errors.Is(err, fs.ErrNotExist)
}

// droppedFork returns the fork of one party, or nil. counted is the count of own.
func droppedFork(ctx context.Context, party ledger.Origin, own, final *store.Store, counted *livecount.Ledger) (*DroppedFork, error) {
	ours, theirs, err := firstDifference(ctx, party, own, final)
	if err != nil {
		return nil, err
	}

	g, ev := final.Genesis(), own.EvidenceOf(party)
	if ours != nil {
		if ev, err = proof.Fork(g, ours, theirs); err != nil {
			return nil, err
		}
	}
	if known := final.EvidenceOf(party); ev == nil || (known != nil && known.Seq() <= ev.Seq()) {
		return nil, nil
	}

	if _, err := counted.Update(ctx, time.Now()); err != nil {
		return nil, err
	}
	fork := audit.ForkOf(ev, g, own.Frontier(), auditAlarms(counted.Alarms()))
	fork.Ended = g.Network()
	if ours != nil && g.Quorum > 0 && counted.Standing(party, ours.Header.Seq, ours.Hash).Confirmed {
		fork.Alarms = append(fork.Alarms, "this node saw one branch confirmed, but the parties handed over the other")
	}
	return &DroppedFork{Fork: fork, Proof: ev}, nil
}

// firstDifference returns the first undisputed entries in which two copies of a log differ, or nil.
func firstDifference(ctx context.Context, o ledger.Origin, a, b *store.Store) (inA, inB *ledger.Entry, err error) {
	shared, err := store.SharedPrefix(ctx, a, b, o)
	if err != nil || shared == min(a.Held().Undisputed(o), b.Held().Undisputed(o)) {
		return nil, nil, err
	}

	at := store.Ref{Origin: o, Seq: shared}
	x, errA := a.Get(ctx, at)
	y, errB := b.Get(ctx, at)
	if err := errors.Join(errA, errB); err != nil {
		return nil, nil, err
	}
	return x.Entry, y.Entry, nil
}

// FindDroppedIn is like [FindDropped], and opens the final ledger itself.
func FindDroppedIn(ctx context.Context, data string) (Dropped, error) {
	if !hasReplacedCopy(data) {
		return Dropped{}, nil
	}
	options := store.DirOptions{Options: store.Options{ReadOnly: true}, Frugal: true, CacheBytes: droppedCache}
	final, _, err := store.OpenDir(ctx, data, options)
	if err != nil {
		return Dropped{}, err
	}

	d, err := FindDropped(ctx, data, final.Store)
	return d, errors.Join(err, final.Close())
}

// auditDropped adds the dropped forks in an earlier network's data directory to its audit, and returns
// the warnings for the audit of the whole chain.
func auditDropped(ctx context.Context, data string, r *audit.Report) (warnings []audit.Warning) {
	d, err := FindDroppedIn(ctx, data)
	for _, f := range d.Forks {
		r.Evidence = append(r.Evidence, f.Evidence)
		r.Forks = append(r.Forks, f.Fork)
	}
	for _, w := range d.Omissions {
		warnings = append(warnings, audit.Warning{Reason: w.Reason, Message: w.Message})
	}

	if err != nil {
		const format = "the final ledger of network %s was not compared with the copy that it replaced: %v"
		warnings = append(warnings, audit.Warning{Reason: audit.WarnNotAudited, Message: fmt.Sprintf(format, r.Network.Short(), err)})
	}
	return warnings
}
