package health

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
)

// AuditFile is the file of a data directory that holds the result of its last audit.
const AuditFile = "audit.json"

// maxAuditFile is how many bytes that file may have; [audit.MaxFindings] findings are far fewer.
const maxAuditFile = 16 << 20

// Audited is an audit that ended.
type Audited struct {
	Time   time.Time     `json:"time"`   // when it ended, in UTC
	Report *audit.Report `json:"report"` // without its frontier and the count of single logs
}

// Audits are those of one data directory: the last one, which is kept there, and, in a node that
// runs, the one that is under way. Methods may be called concurrently.
type Audits struct {
	dir     string
	founded time.Time // when the directory was made for its network

	mu   sync.Mutex
	last *Audited // as the file had it when it was of this time
	read time.Time
	run  *auditRun // under way, or the newest that ended

	running sync.WaitGroup
}

// auditRun is an audit in the background.
type auditRun struct {
	AuditRun
	stop context.CancelFunc
}

// AuditRun says how far an audit is that a node does in the background.
type AuditRun struct {
	Begun   time.Time `json:"begun"`
	Done    uint64    `json:"done"` // entries
	Total   uint64    `json:"total"`
	Under   bool      `json:"under_way"`
	Stopped bool      `json:"stopped,omitempty"` // somebody stopped it
	Error   string    `json:"error,omitempty"`   // why it did not end
}

// NewAudits returns the audits of a data directory. It reads nothing but a time.
func NewAudits(dir string) *Audits {
	a := &Audits{dir: dir, founded: time.Now()}
	if info, err := os.Stat(filepath.Join(dir, store.GenesisFile)); err == nil {
		a.founded = info.ModTime() // nothing writes it again
	}
	return a
}

func (a *Audits) path() string { return filepath.Join(a.dir, AuditFile) }

// Last returns the last audit that ended; nil if there is none.
func (a *Audits) Last() (*Audited, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	info, err := os.Stat(a.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if a.last != nil && info.ModTime().Equal(a.read) {
		return a.last, nil
	}
	raw, err := durable.ReadFile(a.path(), maxAuditFile)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", a.path(), err)
	}
	last := &Audited{}
	if err := json.Unmarshal(raw, last); err != nil || last.Report == nil {
		return nil, &durable.DamageError{Path: a.path(), Detail: "it is not the result of an audit"}
	}
	a.last, a.read = last, info.ModTime()
	return last, nil
}

// Since returns when the last audit ended, or when the directory was made if there was none.
func (a *Audits) Since() time.Time {
	if last, err := a.Last(); err == nil && last != nil {
		return last.Time
	}
	return a.founded
}

// Keep keeps the report of an audit that ended as the last one.
func (a *Audits) Keep(r *audit.Report) error {
	short := *r
	short.Frontier = nil
	if r.Counted != nil {
		counted := *r.Counted
		counted.Logs = nil
		short.Counted = &counted
	}
	raw, err := json.Marshal(Audited{Time: time.Now().UTC().Truncate(time.Second), Report: &short})
	if err != nil {
		return err
	}
	return durable.WriteFile(a.path(), raw, 0o600)
}

// ErrAuditing says that an audit is under way already.
var ErrAuditing = problem.New(problem.ClassFailure, "auditing", "an audit is under way already", "wait until it has ended, or stop it")

// Begin audits a snapshot of what a node holds, in the background, and keeps the report. It leaves
// half of the processor to others. Ended is called with how it ended. Only one goes on at a time.
func (a *Audits) Begin(open func() (store.Snapshot, error), g *ledger.Genesis, workers int, ended func(*audit.Report, error)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.run != nil && a.run.Under {
		return ErrAuditing
	}
	snapshot, err := open()
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	run := &auditRun{AuditRun{Begun: time.Now().UTC(), Under: true}, stop}
	a.run = run
	a.running.Go(func() {
		defer stop()
		report, err := audit.Datastore(ctx, store.ReadOnly(snapshot), g, audit.Options{Workers: workers, Progress: func(p audit.Progress) {
			a.mu.Lock()
			defer a.mu.Unlock()
			run.Done, run.Total = p.Done, p.Total
		}})
		err = errors.Join(err, snapshot.Close())
		if err == nil {
			report.Source = "running node"
			err = a.Keep(report)
		}
		a.mu.Lock()
		run.Under, run.Stopped = false, errors.Is(err, context.Canceled)
		if err != nil && !run.Stopped {
			run.Error = err.Error()
		}
		a.mu.Unlock()
		ended(report, err)
	})
	return nil
}

// Run returns the audit that is under way, or the newest that ended since the node was started; ok
// is false if there was none.
func (a *Audits) Run() (run AuditRun, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.run == nil {
		return run, false
	}
	return a.run.AuditRun, true
}

// Stop stops the audit that is under way, if there is one, and waits until it has ended.
func (a *Audits) Stop() {
	a.mu.Lock()
	if a.run != nil {
		a.run.stop()
	}
	a.mu.Unlock()
	a.running.Wait()
}
