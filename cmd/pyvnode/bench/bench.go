// Package bench benchmarks the ledger against the raw limits of the machine it runs on.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Run] benchmarks in this process, using generated records in a temporary directory. [Probe]
// measures a freshly started node. It needs its own process, because memory and CPU time are
// measured per process.
package bench

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/core/identity"
	"pyvnode/p2p"
)

// Result is one line of the benchmark's table.
type Result struct {
	Name    string  `json:"name"`
	Value   float64 `json:"value"`
	Unit    string  `json:"unit"`
	Limit   string  `json:"limit,omitempty"`   // the machine limit it is compared with
	Ratio   float64 `json:"ratio,omitempty"`   // Value relative to that limit
	Target  float64 `json:"target,omitempty"`  // the project's goal for Ratio, or for Value if there is no limit
	AtMost  bool    `json:"at_most,omitempty"` // the target is an upper bound
	Comment string  `json:"comment,omitempty"`
}

// Met reports whether the target is met. It is true if there is no target.
func (r Result) Met() bool {
	v := r.Value
	if r.Limit != "" {
		v = r.Ratio
	}
	switch {
	case r.Target == 0:
		return true
	case r.AtMost:
		return v <= r.Target
	}
	return v >= r.Target
}

// Options configure [Run].
type Options struct {
	Dir     string // parent of the temporary working directory
	Entries int    // size of the large ledger
	// Probe runs [Probe] on a data directory in a separate process.
	Probe func(ctx context.Context, dir string) (ProbeResult, error)
	// Result receives each result line, and Stage the name of each step.
	Result func(Result)
	Stage  func(string)
}

// bench is a running benchmark. A machine limit is measured again next to each figure that is
// compared with it, because the speed of shared machines varies from minute to minute.
type bench struct {
	Options
	ctx context.Context
}

// Run measures the machine's raw limits and the ledger's performance relative to them.
func Run(ctx context.Context, o Options) error {
	if o.Entries < 1 {
		return fmt.Errorf("cannot benchmark a ledger of %d entries; at least one is needed", o.Entries)
	}
	b := &bench{Options: o, ctx: ctx}
	dir, err := os.MkdirTemp(o.Dir, "pyvnode-bench-*")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	b.Dir = dir
	for _, step := range []func() error{b.limits, b.mint, b.puts, b.large} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

const stepTime = 2 * time.Second

// rate runs work on several goroutines for stepTime and returns the calls per second.
func (b *bench) rate(workers int, work func() func()) float64 {
	var n atomic.Int64
	var wg sync.WaitGroup
	start := time.Now()
	for range workers {
		once := work()
		wg.Go(func() {
			for time.Since(start) < stepTime && b.ctx.Err() == nil {
				for range 16 {
					once()
				}
				n.Add(16)
			}
		})
	}
	wg.Wait()
	return float64(n.Load()) / time.Since(start).Seconds()
}

var cores = runtime.GOMAXPROCS(0)

// verifyLimit measures verification of varying signatures, as in a ledger. Repeating a single one
// would be a tenth faster because of branch prediction.
func (b *bench) verifyLimit() float64 {
	const many = 512
	type signed struct{ message, sig []byte }
	keys := make([]ed25519.PrivateKey, 4)
	for i := range keys {
		keys[i] = someKey(i)
	}
	all := make([]signed, many)
	for i := range all {
		message := make([]byte, 320) // the size of a header
		copy(message, fmt.Append(nil, i))
		all[i] = signed{message, ed25519.Sign(keys[i%len(keys)], message)}
	}
	return b.rate(cores, func() func() {
		i := 0
		return func() {
			one := &all[i%many]
			ed25519.Verify(keys[i%len(keys)].Public().(ed25519.PublicKey), one.message, one.sig)
			i++
		}
	})
}

func (b *bench) signLimit() float64 {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	message := make([]byte, 320)
	return b.rate(1, func() func() { return func() { ed25519.Sign(key, message) } })
}

func (b *bench) hashLimit(length int) float64 {
	return b.rate(cores, func() func() {
		buf := make([]byte, length)
		return func() { sha256.Sum256(buf) }
	})
}

// fsyncLimit measures the rate of entry-sized appends, each followed by an fsync.
func (b *bench) fsyncLimit() (float64, error) {
	f, err := os.Create(filepath.Join(b.Dir, "fsync"))
	if err != nil {
		return 0, err
	}
	buf := make([]byte, 1500)
	var failed error
	rate := b.rate(1, func() func() {
		return func() {
			_, err := f.Write(buf)
			failed = errors.Join(failed, err, f.Sync())
		}
	})
	return rate, errors.Join(failed, f.Close(), os.Remove(f.Name()))
}

func (b *bench) limits() error {
	b.Stage("measuring the machine")
	fsync, err := b.fsyncLimit()
	if err != nil {
		return err
	}
	b.Result(Result{Name: "machine: Ed25519 verification, all cores", Value: b.verifyLimit(), Unit: "per s"})
	b.Result(Result{Name: "machine: Ed25519 signing, one core", Value: b.signLimit(), Unit: "per s"})
	b.Result(Result{Name: "machine: SHA-256 of 1 KiB, all cores", Value: b.hashLimit(1024) / 1024, Unit: "MiB per s"})
	b.Result(Result{Name: "machine: append 1,500 bytes and fsync", Value: fsync, Unit: "per s"})
	return b.ctx.Err()
}

func someRecord(n int) (*record.Record, error) {
	payload := new(record.Dict)
	payload.Set(record.Text("Default"), record.Text("None"))
	payload.Set(record.Text("nuuid"), record.Text("37e105cc-e613-11f1-aa1b-02fc00000001"))
	payload.Set(record.Text("name"), record.Text(fmt.Sprintf("Voter %d", n)))
	payload.Set(record.Text("vprim"), record.Text(fmt.Sprintf("can%d", n%5)))
	random := rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, n)))
	return record.New(payload, time.Unix(1795310564, int64(n)*1000), random)
}

// mint measures the proof-of-work attempt rate by searching for an infeasible proof.
func (b *bench) mint() error {
	b.Stage("minting")
	r, err := someRecord(0)
	if err != nil {
		return err
	}
	length, err := record.AttemptLength(r)
	if err != nil {
		return err
	}
	limit := b.hashLimit(length)
	ctx, cancel := context.WithTimeout(b.ctx, stepTime)
	defer cancel()
	var hashes uint64
	start := time.Now()
	err = record.Minter{Strength: record.MaxStrength, Progress: func(n uint64) { hashes = n }}.Mint(ctx, r)
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	rate := float64(hashes) / time.Since(start).Seconds()
	b.Result(Result{Name: "minting, all cores", Value: rate, Unit: "attempts per s",
		Limit: fmt.Sprintf("SHA-256 of the same %d bytes", length), Ratio: rate / limit, Target: 0.8})
	return b.ctx.Err()
}

// generatedLedger is a set of generated, signed logs.
type generatedLedger struct {
	genesis *ledger.Genesis
	file    string // an entry file
	logs    int
}

func someKey(i int) ed25519.PrivateKey {
	seed := sha256.Sum256(fmt.Append(nil, "pyvnode bench ", i))
	return ed25519.NewKeyFromSeed(seed[:])
}

func someGenesis(logs int) (*ledger.Genesis, error) {
	doc := ledger.GenesisDoc{Format: ledger.GenesisFormat, Name: "benchmark", Nonce: make([]byte, 16), MaxHops: 1,
		KindStrength: map[string]int{ledger.KindWitness: 0}}
	for i := range logs {
		doc.Members = append(doc.Members, ledger.OriginOf(someKey(i)))
	}
	if logs > 1 {
		doc.Cosigners, doc.Quorum = doc.Members, ledger.DefaultQuorum(logs)
	}
	return ledger.NewGenesis(doc)
}

// drafts mints records with minimal proof of work, on all cores.
func (b *bench) drafts(g *ledger.Genesis, from, to int) ([]*ledger.Draft, error) {
	out := make([]*ledger.Draft, to-from)
	errs := make([]error, cores)
	var wg sync.WaitGroup
	for w := range cores {
		wg.Go(func() {
			checker := ledger.Checker{Genesis: g}
			for i := from + w; i < to && errs[w] == nil; i += cores {
				var r *record.Record
				if r, errs[w] = someRecord(i); errs[w] != nil {
					return
				}
				random := rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, "nonce", i)))
				if errs[w] = (record.Minter{Strength: 1, Workers: 1, Rand: random}).Mint(b.ctx, r); errs[w] != nil {
					return
				}
				var normal []byte
				if normal, errs[w] = r.Normal(); errs[w] != nil {
					return
				}
				out[i-from], errs[w] = checker.Draft("vote", normal)
			}
		})
	}
	wg.Wait()
	return out, errors.Join(errs...)
}

// makeFile writes an entry file of several logs that cite each other.
func (b *bench) makeFile(entries int) (*generatedLedger, error) {
	const logs, run = 3, 64
	g, err := someGenesis(logs)
	if err != nil {
		return nil, err
	}
	m := &generatedLedger{genesis: g, logs: logs, file: filepath.Join(b.Dir, "entries")}
	f, err := os.Create(m.file)
	if err != nil {
		return nil, err
	}
	w, err := ledger.NewEntryFileWriter(f, g)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	state := make([]*ledger.Log, logs)
	heads := make([]ledger.Citation, logs)
	for i := range state {
		state[i] = &ledger.Log{Origin: ledger.OriginOf(someKey(i))}
	}
	const part = 1 << 14
	for from := 0; from < entries; from += part {
		b.Stage(fmt.Sprintf("making %d of %d entries", from, entries))
		drafts, err := b.drafts(g, from, min(from+part, entries))
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		for i, d := range drafts {
			who := (from + i) / run % logs
			var seen []ledger.Citation
			if (from+i)%run == 0 { // cite the other logs at the start of each run
				for o := range heads {
					if o != who && heads[o].Height > 0 {
						seen = append(seen, heads[o])
					}
				}
			}
			e, err := state[who].Sign(g, someKey(who), d, seen, 1795310564000, nil)
			if err != nil {
				return nil, errors.Join(err, f.Close())
			}
			state[who].Advance(e)
			heads[who] = e.Citation()
			if err := w.Write(e); err != nil {
				return nil, errors.Join(err, f.Close())
			}
		}
	}
	return m, errors.Join(w.Close(), f.Close())
}

// puts measures 64 concurrent writers, each waiting until its record is durable.
func (b *bench) puts() error {
	const writers = 64
	b.Stage("preparing records")
	g, err := someGenesis(1)
	if err != nil {
		return err
	}
	drafts, err := b.drafts(g, 0, 40000)
	if err != nil {
		return err
	}
	dir := filepath.Join(b.Dir, "puts")
	if err := store.CreateDir(b.ctx, dir, g); err != nil {
		return err
	}
	d, _, err := store.OpenDir(b.ctx, dir, store.DirOptions{Options: store.Options{Key: someKey(0)}})
	if err != nil {
		return err
	}
	b.Stage("storing records from 64 writers")
	before, err := b.fsyncLimit()
	if err != nil {
		return errors.Join(err, d.Close())
	}
	var next atomic.Int64
	errs := make([]error, writers)
	waits := make([][]time.Duration, writers)
	var wg sync.WaitGroup
	start := time.Now()
	for w := range writers {
		wg.Go(func() {
			for errs[w] == nil {
				i := int(next.Add(1)) - 1
				if i >= len(drafts) {
					return
				}
				at := time.Now()
				_, errs[w] = d.Append(b.ctx, drafts[i])
				waits[w] = append(waits[w], time.Since(at))
			}
		})
	}
	wg.Wait()
	elapsed := time.Since(start).Seconds()
	after, err := b.fsyncLimit()
	if err := errors.Join(append(errs, err, d.Close())...); err != nil {
		return err
	}
	rate, limit := float64(len(drafts))/elapsed, (before+after)/2
	all := slices.Concat(waits...)
	slices.Sort(all)
	b.Result(Result{Name: "durable puts, 64 writers", Value: rate, Unit: "records per s",
		Limit: "Ed25519 signing, one core", Ratio: rate / b.signLimit(), Target: 0.65,
		Comment: fmt.Sprintf("median wait %.1f ms, p99 %.1f ms; each record is signed, one after the other",
			all[len(all)/2].Seconds()*1e3, all[len(all)*99/100].Seconds()*1e3)})
	b.Result(Result{Name: "the same", Value: rate, Unit: "records per s", Limit: "fsync", Ratio: rate / limit})
	return os.RemoveAll(dir)
}

// large ingests, audits, opens and reads a large ledger.
func (b *bench) large() error {
	m, err := b.makeFile(b.Entries)
	if err != nil {
		return err
	}
	dir := filepath.Join(b.Dir, "large")
	d, err := openNew(b.ctx, dir, m.genesis)
	if err != nil {
		return err
	}
	b.Stage("ingesting")
	before := b.verifyLimit()
	start := time.Now()
	n, err := b.ingest(d.Store, m)
	elapsed := time.Since(start).Seconds()
	if err := errors.Join(err, d.Close()); err != nil {
		return err
	}
	after := b.verifyLimit()
	rate := float64(n) / elapsed
	b.Result(Result{Name: fmt.Sprintf("bulk ingest of verified ranges, %d entries", n), Value: rate, Unit: "entries per s",
		Limit: "Ed25519 verification, all cores", Ratio: rate / ((before + after) / 2), Target: 2,
		Comment: "batches of 256 entries or 1 MiB; the signature of the newest entry of each log vouches for a batch"})
	for _, signatures := range []bool{false, true} {
		name, target := "audit without signatures", 5.0
		if signatures {
			name, target = "audit with signatures", 0.8
		}
		b.Stage(name)
		before := b.verifyLimit()
		report, err := audit.Directory(b.ctx, dir, audit.Options{SkipSignatures: !signatures})
		if err != nil {
			return err
		}
		if !report.Clean() || report.Entries != uint64(n) {
			return fmt.Errorf("the audit of the benchmark's own ledger is not clean: %v", report.Findings)
		}
		after := b.verifyLimit()
		rate := float64(n) / report.Duration.Seconds()
		b.Result(Result{Name: name, Value: rate, Unit: "records per s",
			Limit: "Ed25519 verification, all cores", Ratio: rate / ((before + after) / 2), Target: target})
	}
	if b.Probe == nil {
		return nil
	}
	b.Stage("opening and reading in a fresh process")
	p, err := b.Probe(b.ctx, dir)
	if err != nil {
		return err
	}
	size := fmt.Sprintf("%d entries", n)
	b.Result(Result{Name: "opening, " + size, Value: p.Open.Seconds(), Unit: "s", Target: 3, AtMost: true})
	for _, l := range p.Lookups {
		b.Result(Result{Name: "lookup by " + l.Name + ", " + size, Value: l.Mean.Seconds() * 1e3, Unit: "ms", Target: 1, AtMost: true,
			Comment: fmt.Sprintf("p99 %.3f ms", l.P99.Seconds()*1e3)})
	}
	b.Result(Result{Name: "resident memory after opening and " + fmt.Sprint(probeLookups*len(p.Lookups)) + " lookups", Value: p.Resident, Unit: "MiB", Target: 400, AtMost: true})
	b.Result(Result{Name: "a node, from start to listening, " + size, Value: p.Listening.Seconds(), Unit: "s", Target: 3, AtMost: true})
	b.Result(Result{Name: "the same, until all is counted", Value: p.Counted.Seconds(), Unit: "s",
		Comment: fmt.Sprintf("of what %d cosigners vouch for; the node serves meanwhile", m.logs)})
	b.Result(Result{Name: "the same, idle", Value: p.Idle, Unit: "% of a core", Target: 1, AtMost: true,
		Comment: fmt.Sprintf("over %v, alone in its network; resident memory %.0f MiB", probeIdle, p.IdleResident)})
	return nil
}

// openNew creates and opens an empty ledger.
func openNew(ctx context.Context, dir string, g *ledger.Genesis) (*store.Dir, error) {
	if err := store.CreateDir(ctx, dir, g); err != nil {
		return nil, err
	}
	d, _, err := store.OpenDir(ctx, dir, store.DirOptions{})
	return d, err
}

// ingest stores an entry file the way a node does when catching up.
func (b *bench) ingest(s *store.Store, m *generatedLedger) (int, error) {
	f, err := os.Open(m.file)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }()
	in, err := ledger.NewEntryFileReader(f)
	if err != nil {
		return 0, err
	}
	p := s.NewPipeline(b.ctx, 0, nil)
	for err == nil {
		var batch []*ledger.Entry
		batch, err = nextBatch(in)
		if len(batch) > 0 {
			err = cmp.Or(p.Add(batch), err)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	result, failed := p.Close()
	return result.Joined, errors.Join(failed, err, b.ctx.Err())
}

// nextBatch reads one ingest batch. The error, io.EOF at the end, may accompany the last entries.
func nextBatch(in *ledger.EntryFileReader) (batch []*ledger.Entry, err error) {
	for size := 0; len(batch) < store.RangeEntries && size < store.RangeBytes; {
		_, raw, err := in.Next() // the generated file has only entries
		if err != nil {
			return batch, err
		}
		e, err := ledger.DecodeEntry(bytes.Clone(raw))
		if err != nil {
			return batch, err
		}
		batch, size = append(batch, e), size+len(raw)
	}
	return batch, nil
}

// Lookup is the latency of one kind of record lookup.
type Lookup struct {
	Name      string
	Mean, P99 time.Duration
}

// ProbeResult holds the measurements of [Probe].
type ProbeResult struct {
	Open     time.Duration
	Lookups  []Lookup
	Resident float64 // MiB; 0 if unavailable
	// The remaining fields describe a node running on the directory.
	Listening    time.Duration // time from start to listening
	Counted      time.Duration // time from start until all confirmation states are computed
	Idle         float64       // percent of a core; 0 if unavailable
	IdleResident float64       // MiB; 0 if unavailable
}

const (
	probeLookups = 5000
	probeSettle  = 10 * time.Second // lets the node finish loading its indexes in the background
	probeIdle    = 20 * time.Second
)

// Probe opens a data directory for writing, as a node does, looks up random records, and then runs
// an idle node on it. Call it in a fresh process, since its memory and CPU figures cover the whole
// process.
func Probe(ctx context.Context, dir string) (ProbeResult, error) {
	var p ProbeResult
	if err := p.lookUp(ctx, dir); err != nil {
		return p, err
	}
	return p, p.run(ctx, dir)
}

// run starts a node and measures it while idle.
func (p *ProbeResult) run(ctx context.Context, dir string) (err error) {
	if _, _, err := identity.Create(dir, bytes.NewReader(someKey(0).Seed())); err != nil {
		return err
	}
	start := time.Now()
	r, err := node.Run(ctx, node.RunOptions{Options: node.Options{Data: dir}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	p.Listening = time.Since(start)
	for r.Status().Vouched.Events.Entries == 0 {
		if !delay.Sleep(ctx, 20*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
	p.Counted = time.Since(start)
	runtime.GC() // exclude garbage from the lookups
	var before time.Duration
	for _, d := range []time.Duration{probeSettle, probeIdle} {
		before, start = ProcessorTime(), time.Now()
		if !delay.Sleep(ctx, d) {
			return context.Cause(ctx)
		}
	}
	p.Idle = 100 * (ProcessorTime() - before).Seconds() / time.Since(start).Seconds()
	p.IdleResident = residentMiB()
	return nil
}

func (p *ProbeResult) lookUp(ctx context.Context, dir string) error {
	start := time.Now()
	d, _, err := store.OpenDir(ctx, dir, store.DirOptions{Options: store.Options{Key: someKey(0)}})
	if err != nil {
		return err
	}
	p.Open = time.Since(start)
	total := d.Count("vote")
	r := rand.New(rand.NewPCG(1, 1))
	type sample struct {
		stored *store.Stored
		id     record.ContentID
	}
	samples := make([]sample, probeLookups)
	measure := func(name string, lookup func(s *sample) error) error {
		times := make([]time.Duration, len(samples))
		var sum time.Duration
		for i := range samples {
			start := time.Now()
			if name != "position" && samples[i].stored == nil {
				return fmt.Errorf("lookup by %s: nothing to look up", name)
			}
			if err := lookup(&samples[i]); err != nil {
				return fmt.Errorf("lookup by %s: %w", name, err)
			}
			times[i] = time.Since(start)
			sum += times[i]
		}
		slices.Sort(times)
		p.Lookups = append(p.Lookups, Lookup{Name: name, Mean: sum / time.Duration(len(times)), P99: times[len(times)*99/100]})
		return nil
	}
	fetch := func(refs []store.Ref, err error) error {
		if err == nil && len(refs) == 0 {
			err = store.ErrNotFound
		}
		if err != nil {
			return err
		}
		_, err = d.Get(ctx, refs[0])
		return err
	}
	err = errors.Join(
		measure("position", func(s *sample) error {
			ref, err := d.At(ctx, "vote", r.Uint64N(total))
			if err != nil {
				return err
			}
			s.stored, err = d.Get(ctx, ref)
			return err
		}),
		func() error {
			var checker record.Checker
			for i := range samples {
				if samples[i].stored == nil {
					return nil
				}
				facts, err := checker.Check(samples[i].stored.Record, 0)
				if err != nil {
					return err
				}
				samples[i].id = facts.ContentID
			}
			return nil
		}(),
		measure("record header", func(s *sample) error {
			return fetch(d.ByHeader(ctx, "vote", s.stored.Header.RecordUUID))
		}),
		measure("content ID", func(s *sample) error { return fetch(d.ByContent(ctx, "vote", s.id)) }),
	)
	if err != nil {
		return errors.Join(err, d.Close())
	}
	p.Resident = residentMiB()
	// A node would verify the deferred signatures before becoming idle.
	return errors.Join(d.VerifySignatures(ctx, nil), d.Close())
}

// ProcessorTime returns this process's total CPU time, or 0 if the system has no /proc.
func ProcessorTime() time.Duration {
	raw, err := os.ReadFile("/proc/self/stat")
	if err != nil {
		return 0
	}
	_, fields, _ := strings.Cut(string(raw), ") ") // skip the process name, which may contain anything
	var user, system int64                         // in hundredths of a second
	at := strings.Fields(fields)
	if len(at) < 13 {
		return 0
	}
	if _, err := fmt.Sscan(at[11]+" "+at[12], &user, &system); err != nil {
		return 0
	}
	return time.Duration(user+system) * 10 * time.Millisecond
}

// residentMiB returns this process's resident memory, or 0 if the system has no /proc.
func residentMiB() float64 {
	f, err := os.Open("/proc/self/status")
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()
	raw, err := io.ReadAll(f)
	if err != nil {
		return 0
	}
	var kib float64
	for line := range strings.Lines(string(raw)) {
		if n, err := fmt.Sscanf(line, "VmRSS: %f kB", &kib); n == 1 && err == nil {
			return kib / 1024
		}
	}
	return 0
}
