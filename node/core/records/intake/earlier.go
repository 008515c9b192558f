package intake

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Archive keeps the final ledgers of a node's earlier networks.
type Archive interface {
	// Final describes the final ledger of an earlier network, or returns nil for any other network.
	Final(network ledger.Hash) (*ledger.Predecessor, error)
	// Import stores that ledger, unless the archive has it.
	Import(context.Context, *ledger.EntryFileReader, *ledger.Predecessor, func(ImportProgress)) (EntrySummary, error)
	// AddHandovers stores the handovers of a chain that the archive lacks.
	AddHandovers(*handover.Chain) error
	// Done is called after the last network of a file.
	Done()
}

// NewChainImporter returns an importer that passes earlier networks to an archive.
func NewChainImporter(s *store.Store, a Archive) *Importer { return &Importer{s: s, archive: a} }

// OnBehind has i call follow when a file's certified handovers lead beyond the node's network. follow
// reports whether the node will switch to the file's network. Call it before i is used.
func (i *Importer) OnBehind(follow func(*handover.Chain) (bool, error)) { i.follow = &follow }

// ReasonSwitching is the reason code of an import that can be repeated once the node has switched.
const ReasonSwitching = "not-ready"

// refuseBehind returns the error for a file whose network has replaced the node's.
func (i *Importer) refuseBehind(c *handover.Chain) error {
	theirs, ours := c.Last().Network(), i.s.Genesis().Network()
	if i.follow != nil && c.Continues(ours) {
		if follows, err := (*i.follow)(c); follows || err != nil {
			return cmp.Or[error](err, problem.Refuse(problem.ClassPending, ReasonSwitching, "import the file again in a moment",
				"this node was behind, and is switching to the file's network %s", theirs.Short()))
		}
	}
	return problem.Refuse(problem.ClassBad, string(ledger.ReasonNetwork),
		"if the change of parties is genuine, join the file's network and import the file again. A node does not follow by itself if the change lacks signatures, or has one by its own key",
		"this node is behind: the file is from network %s, which has replaced this node's network %s", theirs.Short(), ours.Short())
}

func otherNetwork(theirs, ours *ledger.Genesis) error {
	return fmt.Errorf("%w: the file belongs to %q (%s), this node to %q (%s)", store.ErrOtherNetwork,
		theirs.Name, theirs.Network().Beside(ours.Network()), ours.Name, ours.Network().Beside(theirs.Network()))
}

// importChain imports every network of a file.
func (i *Importer) importChain(ctx context.Context, f *ledger.EntryFileReader, progress func(ImportProgress)) (total EntrySummary, err error) {
	chain, err := handover.ChainOf(f)
	if err != nil {
		return total, err
	}
	if ours := chain.Index(i.s.Genesis().Network()); ours >= 0 && ours < len(chain.Links) {
		return total, i.refuseBehind(chain)
	}
	if i.archive != nil {
		defer i.archive.Done()
		if err := i.archive.AddHandovers(chain); err != nil {
			return total, err
		}
	}

	for f != nil && err == nil {
		var sum EntrySummary
		sum, err = i.importNetwork(ctx, f, progress)
		total.add(sum)
		if err == nil {
			f, err = f.Predecessor()
		}
	}
	return total, err
}

func (i *Importer) importNetwork(ctx context.Context, f *ledger.EntryFileReader, progress func(ImportProgress)) (EntrySummary, error) {
	if network := f.Genesis().Network(); i.archive != nil && network != i.s.Genesis().Network() {
		final, err := i.archive.Final(network)
		if err != nil {
			return EntrySummary{}, err
		}
		if final != nil {
			return i.archive.Import(ctx, f, final, progress)
		}
	}
	return i.importEntries(ctx, f, (*store.Pipeline).Add, progress)
}

func (s *EntrySummary) add(o EntrySummary) {
	s.Read += o.Read
	s.Proofs += o.Proofs
	s.New += o.New
	s.Held += o.Held
	s.Uncited += o.Uncited
	s.Evidence += o.Evidence
}

// StageFinal creates a data directory with the network that f reads. It verifies every entry, and
// that the ledger is the wanted one. After an error the caller must remove the directory.
func StageFinal(ctx context.Context, dir string, f *ledger.EntryFileReader, want *ledger.Predecessor, minFree uint64, progress func(ImportProgress)) (EntrySummary, error) {
	if network := f.Genesis().Network(); network != want.Network {
		return EntrySummary{}, fmt.Errorf("%w: got network %s, want %s", store.ErrOtherNetwork, network.Short(), want.Network.Short())
	}
	if err := store.CreateDir(ctx, dir, f.Genesis()); err != nil {
		return EntrySummary{}, err
	}
	d, _, err := store.OpenDir(ctx, dir, store.DirOptions{
		Options:    store.Options{MinFree: minFree},
		CacheBytes: records.EarlierCache,
		Frugal:     true,
		Staging:    true,
	})
	if err != nil {
		return EntrySummary{}, err
	}

	sum, err := NewImporter(d.Store).importEntries(ctx, f, (*store.Pipeline).AddVerified, progress)
	if err == nil {
		err = records.CheckFinal(d.Store, want)
	}
	if err := errors.Join(err, d.Close()); err != nil {
		return EntrySummary{}, err
	}
	return sum, nil
}

// CheckHeld returns an error unless a final ledger already has everything in the network that f reads.
func CheckHeld(ctx context.Context, final *store.Store, f *ledger.EntryFileReader) (sum EntrySummary, err error) {
	late := 0
	for b := range readBatches(ctx, f) {
		sum.Read += len(b.entries)
		sum.Proofs += len(b.evidence)
		for _, ev := range b.evidence {
			if final.EvidenceOf(ev.Origin()) == nil {
				late++
			}
		}
		for _, e := range b.entries {
			_, err := final.Exact(ctx, store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}, e.Hash)
			switch {
			case err == nil:
				sum.Held++
			case errors.Is(err, store.ErrNotFound):
				late++
			default:
				return sum, err
			}
		}
		if err := records.IgnoreEOF(b.end); err != nil {
			return sum, err
		}
	}

	if late > 0 {
		return sum, problem.Refuse(problem.ClassFailure, "network-ended", "records that came too late have to be written again",
			"network %s has ended, and its final ledger lacks %s of the file",
			f.Genesis().Network().Short(), problem.Plural(late, "item", "items"))
	}
	return sum, context.Cause(ctx)
}
