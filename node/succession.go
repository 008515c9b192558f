package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
)

// A network that has lost its quorum cannot approve a handover. The remaining parties then found an
// uncertified successor, whose genesis document names the old network and its final digest. Each
// node sets the old ledger aside read-only, and its elections and books can still be counted.

// EarlierDir is the subdirectory that holds a data directory for each predecessor network, named by
// a prefix of its hash.
const EarlierDir = store.EarlierDir

// EarlierData returns the data directory of a predecessor network.
func EarlierData(data string, network ledger.Hash) string {
	return store.EarlierData(data, network)
}

// setAside moves the current network to [EarlierDir] for an uncertified successor next, if it is that
// network's predecessor. Otherwise it does nothing.
func setAside(dir string, next *ledger.GenesisDoc) error {
	before := next.Predecessor
	now, err := store.ReadGenesisFile(dir)
	if before == nil || err != nil || now.Network() != before.Network {
		return nil // nothing to set aside; a damaged genesis document is reported when the ledger is opened or created
	}
	if now.Private && !next.Private {
		return founding.ErrPublicSuccessor
	}
	if c, _ := readStoredChain(dir); certifiedSuccessor(c, now) != nil { // a damaged chain must not block the way out
		return problem.Refuse(problem.ClassDisagree, "already-succeeded", "start the node, which switches to it",
			"the parties of %q have already approved a successor", now.Name).Try(problem.RunNode, dir)
	}
	return moveToEarlier(dir, now, ScopeNetwork, ScopeChain)
}

// moveToEarlier moves the stores of some scopes to the [EarlierDir] of the network now. The genesis
// document moves last, so the next call resumes an interrupted move.
func moveToEarlier(dir string, now *ledger.Genesis, scopes ...Scope) error {
	unlock, err := durable.LockDir(filepath.Join(dir, store.LedgerDir), false)
	if err == nil {
		err = unlock() // some systems cannot move open files
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the ledger of %q cannot be set aside for its successor: %w", now.Name, err)
	}
	to := EarlierData(dir, now.Network())
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	for _, s := range storesIn(scopes...) {
		if err := durable.Rename(filepath.Join(dir, s.Path), filepath.Join(to, s.Path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(durable.SyncDir(to), durable.SyncDir(dir))
}

// succeeds reports whether next is the successor of now.
func succeeds(next, now *ledger.Genesis) bool {
	return next.Predecessor != nil && next.Predecessor.Network == now.Network()
}

// seal updates the predecessor's digest in a successor's unpublished genesis document, now that the
// old ledger is closed.
func seal(ctx context.Context, dir string, state *founding.State, next *ledger.Genesis) (*ledger.Genesis, error) {
	n, err := OpenForReading(ctx, Options{Data: dir})
	if err != nil {
		return nil, err
	}
	digest := n.Holding().Digest
	if err := n.Close(); err != nil || digest == next.Predecessor.Digest {
		return next, err
	}
	var doc ledger.GenesisDoc
	if err := json.Unmarshal(next.Bytes(), &doc); err != nil {
		return nil, err
	}
	doc.Predecessor.Digest = digest
	if next, err = ledger.NewGenesis(doc); err != nil {
		return nil, err
	}
	state.Decided = next.Bytes()
	return next, state.Write(dir)
}

// Succession describes a network that is about to be replaced by a successor. Commands and pages
// both use it, so that they apply the same checks and defaults.
type Succession struct {
	Old *ledger.Genesis
	// Predecessor names the old network and its current digest, for the new genesis document.
	Predecessor ledger.Predecessor
	// Unfinished lists the ballots that are open, or closed but not yet decrypted.
	Unfinished []ballots.ListedBallot

	unopened bool // a ballot has yet to open
}

// ReadSuccession describes the network in a data directory.
func ReadSuccession(ctx context.Context, o Options) (_ *Succession, err error) {
	n, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	return n.succession(ctx, n.Elections(nil))
}

func (n *Node) succession(ctx context.Context, e ballots.Reader) (*Succession, error) {
	all, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}
	held := n.Holding()
	return &Succession{
		Old:         n.Genesis(),
		Predecessor: ledger.Predecessor{Network: held.Network, Digest: held.Digest},
		unopened: slices.ContainsFunc(all, func(b ballots.ListedBallot) bool {
			return b.Official && b.Phase == election.PhaseDefined && b.Ended.IsZero()
		}),
		Unfinished: slices.DeleteFunc(all, func(b ballots.ListedBallot) bool {
			// A ballot that never opened has no votes to lose.
			return !b.Official || b.Phase == election.PhaseDefined || b.Phase == election.PhaseClosed && !b.Hidden
		}),
	}, nil
}

// Inherit makes doc the successor of the old network, with the same rules for records. Private
// kinds are only ever added to, because a published record cannot be taken back.
func (s *Succession) Inherit(doc *ledger.GenesisDoc) {
	doc.Predecessor = &s.Predecessor
	doc.Private = doc.Private || s.Old.Private
	doc.Strength, doc.KindStrength = s.Old.Strength, maps.Clone(s.Old.KindStrength)
	doc.MaxHops, doc.MaxRecord = s.Old.MaxHops, s.Old.MaxRecord
	kinds := slices.Concat(doc.PrivateKinds, s.Old.PrivateKinds)
	slices.Sort(kinds)
	doc.PrivateKinds = slices.Compact(kinds)
}

// CheckBallots refuses the successor doc, founded by own, if a registrar that stays has an unfinished
// ballot. The ballots of a registrar that leaves do not count: it may be lost, and nobody else can
// close them.
func (s *Succession) CheckBallots(own ledger.Origin, doc *ledger.GenesisDoc) error {
	var titles []string
	for _, b := range s.Unfinished {
		if b.Registrar == own || slices.Contains(doc.Members, b.Registrar) || slices.Contains(doc.Cosigners, b.Registrar) {
			titles = append(titles, b.Title)
		}
	}
	if len(titles) == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "ballots-open",
		"close and count them first, because nobody can vote in a network that has ended; or abandon them",
		"these ballots are not closed and counted yet: %s", strings.Join(titles, ", ")).Try(problem.GiveOption, "force")
}

// Warnings lists the losses that come with the successor doc.
func (s *Succession) Warnings(doc *ledger.GenesisDoc) []string {
	var all []string
	for _, b := range s.Unfinished {
		all = append(all, fmt.Sprintf("the ballot %q is unfinished, and can never be completed once the network ends", b.Title))
	}
	for _, kind := range s.Old.PrivateKinds {
		if !slices.Contains(doc.PrivateKinds, kind) {
			all = append(all, fmt.Sprintf("records of kind %q are private in the old network, but the new one publishes them", kind))
		}
	}
	return all
}
