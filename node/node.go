package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/upgrade"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/access/admission"
	"pyvnode/node/access/authority"
	"pyvnode/node/access/readers"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/localapi"
	"pyvnode/node/network/change"
	"pyvnode/node/original"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// Options configures how a node is opened.
type Options struct {
	Data       string // the data directory
	CacheBytes int64  // database cache size; 0 means store.DefaultCacheBytes
	MinFree    uint64 // disk space to keep free, in bytes; see store.Options
	Alone      bool   // sign without first asking peers for the head of the node's log
	Frugal     bool   // save memory with smaller write buffers; see store.PebbleOptions
	Logger     *slog.Logger

	committed func(store.Commit) // called after each batch
}

// OptionsOf returns the options for a configuration.
func OptionsOf(c *settings.Config, logger *slog.Logger) Options {
	return Options{Data: c.Data(), CacheBytes: c.CacheBytes(), MinFree: minFree(c), Alone: c.Bool(settings.Alone), Logger: logger}
}

// minFree returns the disk space to keep free. The data directory need not exist yet.
func minFree(c *settings.Config) uint64 {
	for dir := filepath.Join(c.Data(), store.LedgerDir); ; dir = filepath.Dir(dir) {
		if _, all, err := durable.Disk(dir); err == nil {
			return c.MinFreeBytes(all)
		}
		if dir == filepath.Dir(dir) {
			return c.MinFreeBytes(math.MaxUint64)
		}
	}
}

// Node is an open ledger with its reader, importer and writer.
type Node struct {
	*records.Reader
	*intake.Importer
	*intake.Writer
	Recovery *store.Recovery
	store    *store.Store
	own      *ledger.Origin
	desk     *intake.Desk // this node as a voting desk; nil without a key
	gate     *change.Gate // refuses writes during a handover; nil without a key
	secrets  *trustee.Secrets
	readers  *readers.Cache
	venue    *ballots.Venue
	rules    ballots.RuleSupport // rules that other parties supported when last seen; nil if unknown
	archive  *archive            // nil in a first network
	close    func() error
}

// Genesis returns the network's genesis document.
func (n *Node) Genesis() *ledger.Genesis { return n.store.Genesis() }

// Close closes the ledger and unlocks its directory.
func (n *Node) Close() error { return n.close() }

// OpenForReading opens a node read-only, without creating files. If a node is running on the data
// directory, it reads a snapshot from that node.
func OpenForReading(ctx context.Context, o Options) (*Node, error) {
	n, err := openForReading(ctx, o)
	if errors.Is(err, durable.ErrLocked) {
		return openSnapshot(ctx, o, err)
	}
	return n, err
}

func openForReading(ctx context.Context, o Options) (*Node, error) {
	key, _ := ReadIdentity(o.Data) // optional; only identifies the node's own log
	return open(ctx, o, key, store.Options{ReadOnly: true})
}

// OpenForImport opens a node for importing other nodes' entries, which needs no key.
func OpenForImport(ctx context.Context, o Options) (*Node, error) {
	o.Frugal = true // imports can be large and machines small
	return open(ctx, o, nil, store.Options{})
}

// OpenForWriting opens a node that appends records to its own log. If the network requires proof of
// work for a new log, it computes that first and reports the hashes tried and expected to progress.
//
// It may return an error from [ReadIdentity], a [*problem.NotMemberError] or, if the network has
// other writers or the directory was restored, a [*problem.NeedsNodeError] unless o.Alone is set.
func OpenForWriting(ctx context.Context, o Options, progress func(done uint64, expected float64)) (*Node, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	key, err := ReadIdentity(o.Data)
	if err != nil {
		return nil, err
	}
	own := ledger.OriginOf(key)
	if !g.MayWrite(own) {
		return nil, &problem.NotMemberError{Origin: own, Network: g.Name}
	}
	restored := restored(o.Data)
	asks := restored || !g.OnlyWriter(own)
	if asks && !o.Alone {
		return nil, &problem.NeedsNodeError{Network: g.Name, Data: o.Data, Restored: restored}
	}
	n, err := openOwn(ctx, o, g, key, progress)
	if err == nil && restored {
		if err = forgetRestored(o.Data); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	if err == nil {
		if err = announceGap(ctx, o.Data, n.office(nil)); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	if err == nil && asks {
		settings.PartLogger(o.Logger, settings.PartNode).Warn("signing without checking peers for newer entries of this node's log: if this directory is a copy or a restored backup, this forks the log")
	}
	return n, err
}

// openOwn opens a node with its key, whether or not the network lets it write.
func openOwn(ctx context.Context, o Options, g *ledger.Genesis, key ed25519.PrivateKey, progress func(done uint64, expected float64)) (*Node, error) {
	opts := store.Options{Key: key}
	if g.Open && g.OriginBits > 0 {
		var err error
		if opts.OriginProof, err = originProof(ctx, o, g, ledger.OriginOf(key), progress); err != nil {
			return nil, err
		}
	}
	chain, err := readStoredChain(o.Data)
	if err != nil {
		return nil, err
	}
	n, err := open(ctx, o, key, opts)
	if err == nil && certifiedSuccessor(chain, g) != nil {
		n.gate.End()
	}
	return n, err
}

func open(ctx context.Context, o Options, key ed25519.PrivateKey, opts store.Options) (*Node, error) {
	var d *store.Dir
	var recovery *store.Recovery
	err := upgrade.Ledger(ctx, o.Data, upgrade.Options{Logger: settings.PartLogger(o.Logger, settings.PartStore)}, func() (err error) {
		d, recovery, err = store.OpenDir(ctx, o.Data, o.store(opts))
		return err
	})
	if err != nil {
		return nil, records.MissingLedger(o.Data, err)
	}
	n := assemble(d.Store, key, recovery, d.Close)
	n.linkArchive(o)
	n.secrets, n.venue = trustee.In(o.Data), ballots.NewVenue(o.Data)
	n.rules = KnownBallotRules(o.Data)
	return n, nil
}

// KnownBallotRules reports which ballot rules the parties supported when the node in a data
// directory last saw them.
func KnownBallotRules(data string) ballots.RuleSupport {
	known := p2p.ReadKnownRules(filepath.Join(data, RememberedFile))
	return func(version int) records.Counts {
		return func(party ledger.Origin) (bool, bool) { return known.Counts(party, p2p.BallotRulesProtocol(version)) }
	}
}

// store returns the options for opening the ledger's directory.
func (o *Options) store(opts store.Options) store.DirOptions {
	opts.Logger, opts.Committed, opts.MinFree = settings.PartLogger(o.Logger, settings.PartStore), o.committed, o.MinFree
	return store.DirOptions{Options: opts, CacheBytes: o.CacheBytes, Frugal: o.Frugal}
}

func assemble(s *store.Store, key ed25519.PrivateKey, recovery *store.Recovery, closing func() error) *Node {
	n := &Node{Recovery: recovery, store: s, own: originOf(key), close: closing}
	n.Reader, n.Importer = records.NewReader(s, n.own), intake.NewImporter(s)
	n.readers = readers.NewCache(n.Reader)
	if n.own != nil {
		n.desk, n.gate = admission.NewDesk(s, *n.own), change.NewGate(s, *n.own)
	}
	n.submitTo(n.gated(s.Submit))
	return n
}

// submitTo sets the function through which records reach the node's own log.
func (n *Node) submitTo(submit func(context.Context, ...*ledger.Draft) (store.Pending, error)) {
	n.Writer = admission.NewWriter(n.store.Genesis(), intake.SubmitTo(submit), authority.Operator()).Serving(n.desk)
}

// originOf returns the origin of key, or nil if key is nil.
func originOf(key ed25519.PrivateKey) *ledger.Origin {
	if key == nil {
		return nil
	}
	own := ledger.OriginOf(key)
	return &own
}

// Elections returns the ledger's ballots. If w is nil, they are read-only.
func (n *Node) Elections(w records.Writer) ballots.Elections { return n.office(w) }

func (n *Node) office(w records.Writer) *ballots.Office {
	return ballots.NewElections(n.Reader, ballots.ElectionOptions{Writer: w, NodeWrite: n.writeAsNode, Secrets: n.secrets, Venue: n.venue, Rules: n.rules})
}

// OpenEntries opens an entry file for reading; see [intake.OpenEntries].
func OpenEntries(ctx context.Context, path string, o Options, progress func(intake.ImportProgress)) (*intake.FileReader, error) {
	var key ed25519.PrivateKey
	if o.Data != "" {
		key, _ = ReadIdentity(o.Data) // optional; only identifies the node's own log
	}
	return intake.OpenEntries(ctx, path, o.store(store.Options{}), originOf(key), progress)
}

// originProof computes the proof of work for a new log. It returns nil if the log has entries.
func originProof(ctx context.Context, o Options, g *ledger.Genesis, own ledger.Origin, progress func(uint64, float64)) (*ledger.OriginProof, error) {
	n, err := openForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	_, err = n.store.Get(ctx, store.Ref{Origin: own})
	if closing := n.Close(); closing != nil {
		return nil, closing
	}
	if !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	proof, err := FindOriginProof(ctx, g, own, progress)
	if err != nil {
		return nil, err
	}
	return &proof, nil
}

// FindOriginProof computes, on all cores, the proof of work that a network requires of a new
// origin.
func FindOriginProof(ctx context.Context, g *ledger.Genesis, own ledger.Origin, progress func(done uint64, expected float64)) (ledger.OriginProof, error) {
	const claim = 1 << 14 // hashes per batch: a few milliseconds
	expected := math.Pow(2, float64(g.OriginBits))
	var next atomic.Uint64
	var wg sync.WaitGroup
	found := make(chan ledger.OriginProof, 1)
	search, stop := context.WithCancel(ctx)
	defer wg.Wait()
	defer stop()
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for search.Err() == nil {
				from := (next.Add(1) - 1) * claim
				if proof, ok := ledger.FindOriginProof(g.Network(), own, g.OriginBits, from, claim); ok {
					select {
					case found <- proof:
					default: // another core was first
					}
					return
				}
			}
		})
	}
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case proof := <-found:
			return proof, nil
		case <-ctx.Done():
			return ledger.OriginProof{}, fmt.Errorf("computing the proof of work for a new log: %w", context.Cause(ctx))
		case <-tick.C:
			if progress != nil {
				progress(next.Load()*claim, expected)
			}
		}
	}
}

// FoundNetwork creates a network from doc and initialises dir with an empty ledger and, if it has
// none, a key.
//
// It sets the format and a nonce and, unless the network is open, adds this node as a member. If
// doc.Cosigners is nil and there are several members, all of them cosign; an empty non-nil slice
// means no cosigners. With cosigners, a Quorum of 0 selects the default, and witness entries need
// no proof of work unless doc says otherwise. In doc.Parties, the zero origin stands for this node.
func FoundNetwork(ctx context.Context, dir string, doc ledger.GenesisDoc) (*ledger.Genesis, ledger.Origin, error) {
	if key, err := ReadIdentity(dir); err == nil && doc.Predecessor != nil {
		// Validate first: an invalid successor must not set the old ledger aside.
		if _, err := newGenesis(ledger.OriginOf(key), doc); err != nil {
			return nil, ledger.Origin{}, err
		}
	}
	return initialise(ctx, dir, &doc, func(own ledger.Origin) (*ledger.Genesis, error) { return newGenesis(own, doc) })
}

// newGenesis fills in the defaults of a network that own founds.
func newGenesis(own ledger.Origin, doc ledger.GenesisDoc) (*ledger.Genesis, error) {
	doc.Format = ledger.GenesisFormat
	doc.Nonce = make([]byte, 16)
	if _, err := rand.Read(doc.Nonce); err != nil {
		return nil, err
	}
	if doc.Name == "" {
		doc.Name = defaultNetworkName(own)
	}
	if !doc.Open {
		members := []ledger.Origin{own}
		for _, m := range doc.Members {
			if m != own {
				members = append(members, m)
			}
		}
		doc.Members = members
	}
	addCosigners(&doc)
	if party, ok := doc.Parties[ledger.Origin{}]; ok {
		doc.Parties = maps.Clone(doc.Parties)
		delete(doc.Parties, ledger.Origin{})
		doc.Parties[own] = party
	}
	g, err := ledger.NewGenesis(doc)
	if err != nil {
		return nil, &records.GenesisError{Err: err}
	}
	return g, nil
}

// addCosigners fills in the default cosigners, quorum and witness strength. doc.Members must be
// complete.
func addCosigners(doc *ledger.GenesisDoc) {
	if doc.Cosigners == nil && len(doc.Members) > 1 {
		doc.Cosigners = doc.Members
	}
	if len(doc.Cosigners) == 0 {
		return
	}
	if doc.Quorum == 0 {
		doc.Quorum = ledger.DefaultQuorum(len(doc.Cosigners))
	}
	strength := map[string]int{ledger.KindWitness: 0}
	maps.Copy(strength, doc.KindStrength)
	doc.KindStrength = strength
}

// JoinNetwork creates an empty ledger for an existing network, and adds peers to the list of peers.
// If dir contains the network's predecessor, that ledger is set aside.
func JoinNetwork(ctx context.Context, dir string, g *ledger.Genesis, peers ...string) (ledger.Origin, error) {
	_, own, err := initialise(ctx, dir, &g.GenesisDoc, func(ledger.Origin) (*ledger.Genesis, error) {
		if len(peers) == 0 {
			return g, nil
		}
		return g, settings.AddPeers(dir, peers...) // before the genesis document, which marks the directory as complete
	})
	return own, err
}

func initialise(ctx context.Context, dir string, doc *ledger.GenesisDoc, genesis func(ledger.Origin) (*ledger.Genesis, error)) (*ledger.Genesis, ledger.Origin, error) {
	var own ledger.Origin
	if err := errors.Join(discardProvisional(ctx, dir), setAside(dir, doc)); err != nil {
		return nil, own, err
	}
	if err := store.CheckVacant(ctx, dir); err != nil {
		return nil, own, err
	}
	key, _, err := CreateIdentity(dir, rand.Reader)
	if err != nil {
		return nil, own, err
	}
	own = ledger.OriginOf(key)
	g, err := genesis(own)
	if err != nil {
		return nil, own, err
	}
	if err := store.CreateDir(ctx, dir, g); err != nil {
		return nil, own, err
	}
	return g, own, nil
}

// openSnapshot opens a snapshot from the node running on the data directory. If there is none, it
// returns the error locked.
func openSnapshot(ctx context.Context, o Options, locked error) (*Node, error) {
	c, err := localapi.Dial(ctx, o.Data)
	if errors.As(err, new(*localapi.NotAnsweringError)) {
		return nil, err
	}
	if err != nil {
		return nil, locked
	}
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	snapshot, err := c.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	closing := func() error {
		defer c.Close()
		return snapshot.Close()
	}
	s, recovery, err := store.Open(ctx, store.ReadOnly(snapshot), g, store.Options{ReadOnly: true, Logger: settings.PartLogger(o.Logger, settings.PartStore)})
	if err != nil {
		return nil, errors.Join(err, closing())
	}
	key, _ := ReadIdentity(o.Data)
	n := assemble(s, key, recovery, func() error { return errors.Join(s.Close(), closing()) })
	n.linkArchive(o)
	n.VouchedBy(c) // reuse the running node's confirmation states
	return n, nil
}

// ExportOriginal writes a data directory for the original server; see [original.Export].
func (n *Node) ExportOriginal(ctx context.Context, b *dataroot.Builder, o original.ExportOptions) (*original.Exported, error) {
	return original.Export(ctx, n.Reader, b, o)
}
