package core

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// restartHint is the hint for a ledger that has stopped writing.
const restartHint = "check the disk, then start the node again"

// kindsShown is the maximum number of record kinds in a status.
const kindsShown = 20

// Status returns a snapshot of the node's state. The program adds its own parts, and then the
// [Node.Warnings] that follow from the whole.
func (n *Node) Status() health.Status {
	g := n.ledger.Genesis()
	held := n.ledger.Store()
	data, err := filepath.Abs(n.o.Data)
	if err != nil {
		data = n.o.Data
	}

	s := n.briefStatus()
	s.Name = g.Name
	s.Parties = g.Parties
	s.Network = g.Network()
	s.Fingerprint = n.ledger.Fingerprint()
	s.Process = os.Getpid()
	s.Data = data
	s.Started = n.started.UTC()
	s.Recovery = n.ledger.Recovery
	if s.Records = s.Entries; s.Vouched != nil {
		s.Records = s.Vouched.Events.Entries
	}
	counting := s.Vouched != nil && s.Vouched.Counting
	// s.Records may be too low in two cases. It is incomplete while confirmations are still being
	// counted. And after a fork it omits disputed records, although some may have been confirmed.
	// In both cases, use the number of records that a listing of the ledger would show.
	if counting || len(n.ledger.Evidence()) > 0 {
		s.Records = listedRecords(n.ledger.Store())
	}
	s.Records += n.history.records()
	if n.originals != nil {
		s.Legacy = n.originals.Addr().String()
		s.NotTaken = n.originals.NotTaken()
	}

	peers := n.Peers()
	s.SetDoubts(n.ownDoubt(), peers)
	s.Named = health.PartiesOf(held, n.host.Live, n.own, &s.Overview, s.Vouched, peers)
	names := n.ledger.PartyNames(context.Background())
	for i := range s.Named {
		s.Named[i].Party = names.Of(s.Named[i].Origin)
	}
	s.AddComparisons(n.parties.survey().Comparisons(n.net.Peers()))
	if s.Kinds, s.KindsAll, err = n.ledger.Kinds(context.Background(), kindsShown); err != nil {
		n.log.Warn("cannot count the records of each kind", "error", err)
	}
	if run, ok := n.audits.Run(); ok {
		s.Audit = &run
	}
	return s
}

// briefStatus returns the cheap parts of the status: the network, the confirmations and the disk.
func (n *Node) briefStatus() health.Status {
	held := n.ledger.Store()
	s := health.Status{Overview: n.overview(), Space: held.Space()}
	s.Vouched = n.vouched(s.Signing)
	if err := held.Failure(); err != nil {
		s.Stopped = err.Error()
	}
	if err := held.Stalled(); err != nil {
		s.DiskStalled = err.Error()
	}
	return s
}

// vouched reports how much of the ledger is confirmed, or returns nil if the network has no cosigners.
func (n *Node) vouched(signing netstatus.SigningState) *health.Vouched {
	v := health.VouchedIn(n.host.Live, time.Now(), n.o.witnessInterval())
	if v != nil && signing == netstatus.SigningSealed { // sealed cosigners are silent by design
		v.Silent = v.Silent[:0]
		v.CutOff = nil
	}
	return v
}

// OutOfTouch returns the reason why this node may lack records, or nil. It is much cheaper than
// [Node.Status].
func (n *Node) OutOfTouch() *health.Warning {
	if w := n.RollbackWarning(); w != nil {
		if livecount.Counting(context.Background(), n.host.Live) {
			// After a restore, the node is usually also still counting confirmations. Only one
			// warning can be returned, so it must say both.
			return health.WithCounting(*w)
		}
		return w
	}

	s := n.briefStatus()
	return health.OutOfTouch(&s, n.ledger.Genesis(), n.own, time.Now())
}

// Warnings returns the warnings for a status, grave ones first. It includes those of the applications,
// and any more that the program has.
func (n *Node) Warnings(s *health.Status, more ...health.Warning) []health.Warning {
	ctx := context.Background()
	n.noteDamage()
	n.host.Safeguards() // clears the warning of lost records if the parties have ruled out a loss
	all := n.ledger.Warnings(ctx, s, n.audits, time.Now())
	all = append(all, slices.Concat(
		more,
		n.apps.warnings(),
		health.ReadRestoreState(n.o.Data).Warnings(),
		n.access.warnings(),
		health.ForeignWarnings(n.o.Data, n.own),
		n.parties.Warnings(ctx),
		datadir.AnswerWarnings(n.founding.State(), n.ledger.Store()),
		n.missingWarnings(),
	)...)
	health.SortWarnings(all)
	return all
}

// overview returns the node's network status. A store that rejects writes, or does not complete them,
// overrides the signing state.
func (n *Node) overview() netstatus.Overview {
	s := n.net.Overview()
	held := n.ledger.Store()
	if err := cmp.Or(held.Taking(), held.Stalled()); err != nil && s.Signing != netstatus.SigningNever && s.Signing != netstatus.SigningStopped {
		s.Signing, s.SigningWhy = netstatus.SigningWaiting, err.Error()
		if errors.Is(err, store.ErrFailed) {
			s.SigningWhy += "; " + restartHint
		}
	}
	closed, ok := errors.AsType[*netstatus.NotReadyError](n.ledger.Gate.Check(context.Background()))
	if ok && (s.Signing == netstatus.SigningReady || closed.State == netstatus.SigningInvited) {
		s.Signing, s.SigningWhy = closed.State, closed.Why
	}
	return s
}

// Peers returns the node's peers, with their party names and cosigner states.
func (n *Node) Peers() (all []health.Peer) {
	rules := n.host.Live.Rules()
	cosigners, parties, silent := map[peer.ID]bool{}, map[peer.ID]string{}, map[peer.ID]*livecount.Since{}
	for _, o := range rules.Cosigners {
		cosigners[o.PeerID()] = true
	}
	for o, name := range rules.Parties {
		parties[o.PeerID()] = name
	}
	for _, s := range health.Silent(n.host.Live, time.Now(), n.o.witnessInterval()) {
		silent[s.Origin.PeerID()] = &s.Since
	}

	doubt := n.ownDoubt()
	for _, info := range n.net.Peers() {
		p := health.Peer{PeerInfo: info, Party: parties[info.ID], Cosigner: cosigners[info.ID], Silent: silent[info.ID]}
		p.SetDoubt(doubt, n.speaks(p.ID, p2p.IncompleteProtocolID))
		all = append(all, p)
	}
	return all
}

// ownDoubt returns why this node's digest does not identify the records that it shows, if it does not.
func (n *Node) ownDoubt() health.Doubt {
	ledgers := []*store.Store{n.ledger.Store()}
	for _, e := range n.history.networks {
		ledgers = append(ledgers, e.Store())
	}
	return health.OwnDoubt(n.history.missing, ledgers)
}

// SyncState reports how far the node has caught up with its peers. While a caller keeps asking, an
// observer compares its ledger with every party.
func (n *Node) SyncState() health.SyncState {
	n.net.CompareWithAll()
	s := health.SyncStateOf(n.net.Overview(), n.net.Peers(), &n.ledger.Genesis().Rules)
	s.NoteTunnels(n.net.TunnelGateway)
	if n.history.missing {
		health.NoteEarlierMissing(s.Parties)
	}
	s.Earlier = n.history.missing || n.parties.Chain().Last().Network() != n.ledger.Genesis().Network()
	s.EarlierEntries = n.history.fetched.Load()
	s.EarlierFailures = int(n.history.failures.Load())
	if s.Earlier && s.Obstacle == "" {
		s.Obstacle = "no peer has sent the ledger from before the parties changed"
	}
	return s
}
