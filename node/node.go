package node

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// Options configures how a node is opened.
type Options = datadir.Options

// Node is an open ledger with its reader, importer and writer.
type Node struct {
	*records.Reader
	*intake.Importer
	*intake.Writer
	Recovery *store.Recovery

	elections  electionapp.Offline
	safeguards func() health.RestoreState
	noteDamage func(data string) error
	close      func() error
}

func nodeOf(l *datadir.Ledger, data string) *Node {
	n := &Node{
		Reader:   l.Reader,
		Importer: l.Importer,
		Writer:   l.NewWriter(admission.Rules, l.SubmitOffline, nil),
		Recovery: l.Recovery,
		close:    l.Close,
	}
	n.noteDamage = func(own string) error {
		if filepath.Clean(own) != filepath.Clean(data) {
			return nil
		}
		return l.NoteDamage(data)
	}
	if l.Snapshot { // the other files belong to the running node
		n.safeguards = func() health.RestoreState { return health.ReadRestoreState(data) }
	} else {
		n.safeguards = func() health.RestoreState { return datadir.RestoreStateOf(context.Background(), data, l.Reader) }
		n.elections = electionapp.OfflineIn(data)
	}
	n.elections.Gap = electionapp.UnsignedGap(n.safeguards)
	if l.Gate != nil {
		n.elections.ChangePending = l.Gate.Pending
	}
	return n
}

// OpenForReading opens a node read-only, without creating files. If a node is running on the data
// directory, it reads a snapshot from that node.
func OpenForReading(ctx context.Context, o Options) (*Node, error) {
	l, err := localapi.OpenLedger(ctx, o)
	if err != nil {
		return nil, err
	}
	return nodeOf(l, o.Data), nil
}

// OpenForImport opens a node for importing other nodes' entries, which needs no key.
func OpenForImport(ctx context.Context, o Options) (*Node, error) {
	l, err := datadir.OpenForImport(ctx, o)
	if err != nil {
		return nil, err
	}
	return nodeOf(l, o.Data), nil
}

// OpenForWriting opens a node that appends records to its own log. If the network requires proof of
// work for a new log, it computes that first and reports the hashes tried and expected to progress.
//
// It may return an error from [identity.Read], a [*problem.NotMemberError] or, if the network has
// other writers or the node is paused, a [*problem.NeedsNodeError] unless o.Alone is set.
func OpenForWriting(ctx context.Context, o Options, progress func(done uint64, expected float64)) (*Node, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	key, err := identity.Read(o.Data)
	if err != nil {
		return nil, err
	}
	own := ledger.OriginOf(key)
	if !g.MayWrite(own) {
		if changed := identity.Changed(o.Data); changed != nil {
			return nil, changed
		}
		return nil, &problem.NotMemberError{Origin: own, Network: g.Name}
	}
	if err := cmp.Or(checkMayWriteStopped(o, g, own), datadir.CheckNotContradicted(o.Data)); err != nil {
		return nil, err
	}

	l, err := datadir.OpenForSigning(ctx, o, g, datadir.Signer{Key: key, Progress: progress})
	if err != nil {
		return nil, err
	}
	if err := checkMayWriteStopped(o, g, own); err != nil { // opening may have revealed a copy
		return nil, errors.Join(err, l.Close())
	}
	if l.Rival != nil {
		return nil, errors.Join(netstatus.ContradictedError(l.Rival, datadir.Pause(o.Data)), l.Close())
	}
	asks := mustAskPeers(o.Data, g, own)
	n := nodeOf(l, o.Data)
	if err := n.finishRestore(ctx, o.Data); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	if asks {
		settings.PartLogger(o.Logger, settings.PartNode).Warn("signing without checking peers for newer entries of this node's log: if this directory is a copy or a restored backup, this forks the log")
	}
	return n, nil
}

// mustAskPeers reports whether a node needs its peers' answers before it signs.
func mustAskPeers(data string, g *ledger.Genesis, own ledger.Origin) bool {
	return !g.OnlyWriter(own) || datadir.Pause(data) != ""
}

// checkMayWriteStopped returns an error unless a node may sign without running.
func checkMayWriteStopped(o Options, g *ledger.Genesis, own ledger.Origin) error {
	if o.Alone || !mustAskPeers(o.Data, g, own) {
		return nil
	}
	restored := datadir.Restored(o.Data) || datadir.Copied(o.Data, g, own)
	refusal := &problem.NeedsNodeError{Network: g.Name, Data: o.Data, Restored: restored, SoleParty: p2p.HasSoleParty(g)}
	return datadir.AdviseOnShortLog(o.Data, g, refusal)
}

// finishRestore ends a paused node's wait for its peers, and tells voters of any restore.
func (n *Node) finishRestore(ctx context.Context, data string) error {
	own, _ := n.Own()
	if err := datadir.EndPause(data, n.Store(), own); err != nil {
		return err
	}
	return electionapp.AnnounceGap(ctx, data, own, n.elections.Office(n.Reader, nil, n.Writer))
}

// Safeguards returns a node's safeguards after a rollback, including those that a stopped node will turn
// on at its next start.
func (n *Node) Safeguards() health.RestoreState { return n.safeguards() }

// NoteDamage raises the warning "damaged-ledger" if n was opened in the user's own data directory, and
// a read has met a damaged file. It leaves any other directory, such as a copy under audit, unchanged.
func (n *Node) NoteDamage(own string) error { return n.noteDamage(own) }

// RollbackWarning returns the reason why a node may lack records after a rollback, or nil.
func (n *Node) RollbackWarning() *health.Warning {
	if own, ok := n.Own(); !ok || !n.Genesis().MayWrite(own) {
		return nil
	}
	return n.safeguards().ReadWarning()
}

// Genesis returns the network's genesis document.
func (n *Node) Genesis() *ledger.Genesis { return n.Reader.Genesis() }

// Close closes the ledger and unlocks its directory.
func (n *Node) Close() error { return n.close() }

// Elections returns the ledger's ballots. If w is nil, they are read-only.
func (n *Node) Elections(w records.Writer) ballots.Elections {
	return n.elections.Office(n.Reader, w, n.Writer)
}

// ShareWarnings warns of the unfinished secret ballots whose key shares are lost.
func (n *Node) ShareWarnings(ctx context.Context) ([]health.Warning, error) {
	return n.elections.ShareWarnings(ctx, n.Reader)
}

// ExportOriginal writes a data directory for the original server; see [original.Export].
func (n *Node) ExportOriginal(ctx context.Context, b *dataroot.Builder, o original.ExportOptions) (*original.Exported, error) {
	return original.Export(ctx, n.Reader, b, o)
}

// FoundNetwork creates a network from doc, with dir as its first node; see [datadir.Dir.Found].
func FoundNetwork(ctx context.Context, dir string, doc ledger.GenesisDoc) (*ledger.Genesis, ledger.Origin, error) {
	return DataDir(dir).Found(ctx, doc)
}

// OpenAccounts opens the user database of a data directory with a ledger, whether or not a node is
// running. The TOTP issuer is the network's name.
func OpenAccounts(o Options) (*users.Accounts, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	issuer := g.Name
	if datadir.Provisional(g) { // the name will change
		issuer = ""
	}
	return users.Open(o.Data, users.Options{Issuer: issuer, Logger: o.Logger})
}
