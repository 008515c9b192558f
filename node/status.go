package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// overview returns the node's network status. A store that rejects writes overrides the signing
// state.
func (r *Running) overview() p2p.Overview {
	s := r.net.Overview()
	if err := r.node.store.Taking(); err != nil && s.Signing != p2p.SigningNever && s.Signing != p2p.SigningStopped {
		s.Signing, s.SigningWhy = p2p.SigningWaiting, err.Error()
		if errors.Is(err, store.ErrFailed) {
			s.SigningWhy += "; " + restartHint
		}
	}
	var sealed *p2p.NotReadyError
	if s.Signing == p2p.SigningReady && errors.As(r.node.gate.Check(context.Background()), &sealed) {
		s.Signing, s.SigningWhy = sealed.State, sealed.Why
	}
	return s
}

// peers returns the node's peers, with their party names and cosigner states.
func (r *Running) peers() (all []health.Peer) {
	rules := r.live.Rules()
	cosigners, parties, silent := map[peer.ID]bool{}, map[peer.ID]string{}, map[peer.ID]*livecount.Since{}
	for _, o := range rules.Cosigners {
		cosigners[o.PeerID()] = true
	}
	for o, name := range rules.Parties {
		parties[o.PeerID()] = name
	}
	for _, s := range health.Silent(r.live, time.Now(), r.witnessAfter()) {
		silent[s.Origin.PeerID()] = &s.Since
	}
	for _, p := range r.net.Peers() {
		all = append(all, health.Peer{PeerInfo: p, Party: parties[p.ID], Cosigner: cosigners[p.ID], Silent: silent[p.ID]})
	}
	return all
}

// StoppedWarnings returns the warnings that need no running node, grave ones first. It checks neither
// peers, nor clocks, email or the public address.
func StoppedWarnings(ctx context.Context, c *settings.Config, o Options) []health.Warning {
	all := slices.Concat(
		new(storeMonitor).warnings(o.Data),
		health.DamageWarnings(health.NewAudits(o.Data)),
		health.RestoreWarnings(o.Data),
		health.SuspendedWarnings(o.Data),
	)
	if free, _, err := durable.Disk(filepath.Join(o.Data, store.LedgerDir)); err == nil {
		all = append(all, health.SpaceWarnings(&store.Space{Free: free, Least: o.MinFree})...)
	}

	ofLedger, err := ledgerWarnings(ctx, c, o)
	all = append(all, ofLedger...)
	if err != nil {
		all = append(all, health.Warning{
			Reason:  "unchecked",
			Message: "the ledger and the backup could not be checked: " + problem.MessageOf(err),
			Hint:    "run an audit",
			ToDo:    problem.Do(problem.Audit),
			Grave:   true,
		})
	}
	health.SortWarnings(all)
	return all
}

// ledgerWarnings returns the part of [StoppedWarnings] that needs the ledger.
func ledgerWarnings(ctx context.Context, c *settings.Config, o Options) (all []health.Warning, err error) {
	n, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()

	backups := BackupOptionsOf(c)
	every := time.Duration(c.Int(settings.BackupEvery)) * time.Hour
	all = backups.check(n, every, new(backupProbe)).Warnings(time.Now())
	all = append(all, records.ForkWarnings(ctx, n.Reader, o.Data)...)
	all = append(all, MissingWarnings(n.Reader)...)
	if n.own != nil {
		all = append(all, health.ForeignWarnings(o.Data, *n.own)...)
	}

	shares, err := n.ShareWarnings(ctx)
	return append(all, shares...), err
}

// restartHint is the hint for a ledger that has stopped writing.
const restartHint = "check the disk, then start the node again"

// kindsShown is the maximum number of record kinds in a status.
const kindsShown = 20

// Status returns a snapshot of the node's state.
func (r *Running) Status() health.Status {
	g := r.node.Genesis()
	data, err := filepath.Abs(r.o.Data)
	if err != nil {
		data = r.o.Data
	}
	s := health.Status{
		Overview: r.overview(), Name: g.Name, Parties: g.Parties, Network: g.Network(), Version: r.o.Version, Process: os.Getpid(),
		Data: data, API: r.where.Address, Started: r.started.UTC(), Recovery: r.node.Recovery,
		Vouched: health.VouchedIn(r.live, time.Now(), r.witnessAfter()), Awaited: r.elections.Awaited(),
		Space: r.node.store.Space(),
	}
	if s.Records = s.Entries; s.Vouched != nil {
		s.Records = s.Vouched.Events.Entries
		if s.Signing == p2p.SigningSealed { // sealed cosigners are silent by design
			s.Vouched.Silent, s.Vouched.CutOff = s.Vouched.Silent[:0], nil
		}
	}
	if len(r.node.Evidence()) > 0 { // disputed records may be confirmed
		s.Records = listedRecords(r.node.store)
	}
	s.Records += r.earlierRecords()
	if err := r.node.store.Failure(); err != nil {
		s.Stopped = err.Error()
	}
	if r.where.Network == "unix" {
		s.API = filepath.Join(data, localapi.Socket)
	}
	if r.metrics != nil {
		s.Metrics = r.metrics.url()
	}
	if r.originals != nil {
		s.Legacy = r.originals.Addr().String()
		s.NotTaken = r.originals.NotTaken()
	}
	s.Web, _, _ = r.pages.addresses()
	s.CastPage, s.Public = r.address.Links()
	if a := r.address.Status(); a.Kind != "" {
		s.Address = a
	}
	s.Named = health.PartiesOf(r.node.store, r.live, *r.node.own, &s.Overview, s.Vouched, r.peers())
	if s.Kinds, s.KindsAll, err = r.node.Kinds(context.Background(), kindsShown); err != nil {
		r.log.Warn("cannot count the records of each kind", "error", err)
	}
	if run, ok := r.audits.Run(); ok {
		s.Audit = &run
	}
	s.Warnings = r.node.Warnings(context.Background(), &s, r.audits, time.Now())
	backups, backupWarnings := r.backups.check()
	s.Backups = backups // only now, or the call above would repeat a part of this check
	s.Warnings = append(s.Warnings, backupWarnings...)
	if r.mail != nil { // nil while the node starts
		s.Warnings = append(s.Warnings, r.mail.Warnings()...)
	}
	if losses := r.lostShares.Load(); losses != nil {
		s.Warnings = append(s.Warnings, shareWarnings(*losses, g.Parties)...)
	}
	s.Warnings = append(s.Warnings, r.keptShareWarnings()...)
	s.Warnings = append(s.Warnings, r.stores.warnings(r.o.Data)...)
	s.Warnings = append(s.Warnings, health.RestoreWarnings(r.o.Data)...)
	s.Warnings = append(s.Warnings, r.carryWarnings()...)
	s.Warnings = append(s.Warnings, r.accessWarnings()...)
	s.Warnings = append(s.Warnings, r.unconfirmedWarnings()...)
	s.Warnings = append(s.Warnings, health.ForeignWarnings(r.o.Data, *r.node.own)...)
	s.Warnings = append(s.Warnings, r.parties.Warnings(context.Background())...)
	s.Warnings = append(s.Warnings, MissingWarnings(r.node.Reader)...)
	health.SortWarnings(s.Warnings)
	return s
}
