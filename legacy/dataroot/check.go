package dataroot

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
)

// Options configure a check.
type Options struct {
	Strength int           // required proof of work, in zero hex digits
	Found    func(Finding) // receives faults in file order, limited by [FindingLimiter]
	Unused   func(Finding) // likewise receives ignored files; see [Root.Unused]
	Progress func(done uint64)
	// Personal, if not nil, reports whether a record identifies a voter. It is called concurrently.
	Personal func(kind string, packed []byte) bool
}

// Report summarises a data directory.
type Report struct {
	Kinds    map[string]*KindReport `json:"kinds"`
	Users    int                    `json:"users"`
	Site     string                 `json:"site_id,omitempty"`
	Keys     int                    `json:"keys"`
	Hosts    []string               `json:"hosts"`
	Files    int                    `json:"files"` // user files
	Bytes    int64                  `json:"file_bytes"`
	Findings uint64                 `json:"findings"` // including suppressed findings
	Unused   uint64                 `json:"not_taken"`
	Personal uint64                 `json:"personal_votes"`      // current records that [Options.Personal] accepts
	NonASCII uint64                 `json:"non_ascii,omitempty"` // intact current records; see [HasNonASCII]
	Duration time.Duration          `json:"-"`
	Millis   int64                  `json:"duration_ms"`
}

// KindReport summarises the chain of one kind.
type KindReport struct {
	Counts
	Sound  uint64 `json:"sound"`  // current records with a valid hash, proof and link
	Linked uint64 `json:"linked"` // valid records that have a link
	Bytes  int64  `json:"bytes"`
}

// Check reads and validates an entire data directory. Faults in the directory are reported as
// findings; the error is only for read and context errors.
func Check(ctx context.Context, r *Root, o Options) (*Report, error) {
	start := time.Now()
	c := &check{Options: o, root: r, report: &Report{Kinds: map[string]*KindReport{}, Hosts: []string{}}}
	if err := c.all(ctx); err != nil {
		return nil, err
	}
	rest(&c.capped, c.Found)
	rest(&c.cappedUnused, c.Options.Unused)
	c.report.Duration = time.Since(start)
	c.report.Millis = c.report.Duration.Milliseconds()
	return c.report, nil
}

type check struct {
	Options
	root   *Root
	report *Report
	done   uint64 // records

	capped, cappedUnused FindingLimiter
}

func (c *check) found(f Finding) {
	c.report.Findings++
	if c.capped.Allow(f.File) && c.Found != nil {
		c.Found(f)
	}
}

func (c *check) unused(f Finding) {
	c.report.Unused++
	if c.cappedUnused.Allow(f.File) && c.Options.Unused != nil {
		c.Options.Unused(f)
	}
}

func rest(of *FindingLimiter, tell func(Finding)) {
	if tell == nil {
		return
	}
	for _, f := range of.Rest() {
		tell(f)
	}
}

func (c *check) all(ctx context.Context) error {
	for _, s := range c.root.Sources(c.found) {
		if err := c.source(ctx, s); err != nil {
			return err
		}
	}
	users := map[string]bool{}
	for _, u := range c.root.Users(c.found) {
		users[u.Name] = true
	}
	c.report.Users = len(users)
	if id := c.root.SiteID(c.found); id != uuid.Nil {
		c.report.Site = id.String()
	}
	c.report.Keys = len(c.root.Keys(c.found))

	hosts, err := c.root.Hosts(ctx, c.found)
	if err != nil {
		return err
	}
	c.report.Hosts = append(c.report.Hosts, hosts...)

	strangers := map[string]bool{}
	for f, err := range c.root.Files(ctx, c.foundFile) {
		if err != nil {
			return err
		}
		c.report.Files++
		c.report.Bytes += f.Size
		if !users[f.User] {
			strangers[f.User] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(strangers)) {
		c.found(Finding{File: payloadDir + "/" + name, Reason: NotAUsersDir, Detail: "the files belong to no known user"})
	}
	c.root.Unused(c.foundFile)
	return nil
}

// foundFile routes a finding to the faults or the ignored files.
func (c *check) foundFile(f Finding) {
	if f.Reason == NotTaken {
		c.unused(f)
	} else {
		c.found(f)
	}
}

// checkedRecord is a record with the result of its check.
type checkedRecord struct {
	Item
	facts record.Facts
	prev  string // _PrevHash
	link  string
	err   error

	personal bool
	nonASCII bool
}

// source checks a chain file and its replication queues.
func (c *check) source(ctx context.Context, s Source) error {
	if err := ledger.CheckKind(s.Kind); err != nil {
		c.found(Finding{File: path.Dir(s.File), Kind: s.Kind, Reason: BadKind, Detail: err.Error()})
	}
	if chain := c.root.Chain(s, c.found); chain != nil {
		err := c.chain(ctx, chain)
		if errors.Is(err, ErrManyRecords) {
			c.found(Finding{File: s.File, Kind: s.Kind, Reason: TooMany, Detail: ErrManyRecords.Error()})
			err = nil
		}
		if err := errors.Join(err, chain.Close()); err != nil {
			return err
		}
	}
	if s.File != chainPath(s.Kind, chainfile.Name) {
		return nil
	}
	for _, name := range []string{replicFile, stateFile} {
		if err := c.queue(ctx, chainPath(s.Kind, name), s.Kind); err != nil {
			return err
		}
	}
	return nil
}

func (c *check) chain(ctx context.Context, chain *Chain) error {
	kind := c.report.Kinds[chain.Kind]
	if kind == nil {
		kind = new(KindReport)
		c.report.Kinds[chain.Kind] = kind
	}
	kind.Bytes += chain.Size
	index := chain.checkIndex(c.found)
	links := map[string]bool{} // links of the records seen so far
	settle := func(batch []checkedRecord) {
		for i := range batch {
			one := &batch[i]
			c.done++
			kind.Count(one.Verdict)
			if one.personal {
				c.report.Personal++
			}
			if one.nonASCII {
				c.report.NonASCII++
			}
			if one.Verdict == Broken {
				c.found(chain.Finding(one.Item))
			}
			index.frame(one.Item)
			if one.Verdict != Broken && one.Verdict != Deleted {
				c.reportRecord(chain, kind, one, links)
			}
		}
		if c.Progress != nil {
			c.Progress(c.done)
		}
	}
	const many, large = 1024, 8 << 20 // records, bytes
	var batch []checkedRecord
	bytes := 0
	for item, err := range chain.Items(ctx) {
		if err != nil {
			return err
		}
		bytes += len(item.Packed)
		if batch = append(batch, checkedRecord{Item: item}); len(batch) == many || bytes > large {
			c.records(chain.Kind, batch)
			settle(batch)
			batch, bytes = batch[:0], 0
		}
	}
	c.records(chain.Kind, batch)
	settle(batch)
	index.end()
	return nil
}

// reportRecord reports the faults of a readable record.
func (c *check) reportRecord(chain *Chain, kind *KindReport, one *checkedRecord, links map[string]bool) {
	at := one.Offset
	report := func(reason Reason, detail string) {
		c.found(Finding{File: chain.File, Kind: chain.Kind, Offset: &at, Header: one.Key, Reason: reason, Detail: detail})
	}
	if one.err != nil {
		reason, detail := recordFinding(one.err)
		report(reason, detail)
		return
	}
	if header := one.facts.Header.String(); header != one.Key {
		report(Mismatch, fmt.Sprintf("stored under this header, but the record's own header is %s", header))
		return
	}
	if one.Verdict == Shown {
		kind.Sound++
	}
	if one.link == "" {
		return
	}
	kind.Linked++
	if one.prev != "" && !links[one.prev] && len(links) > 0 {
		report(BrokenLink, "no earlier record has the link that it names as its predecessor")
	}
	links[one.link] = true
}

// records validates a batch in parallel.
func (c *check) records(kind string, batch []checkedRecord) {
	workers := runtime.GOMAXPROCS(0)
	var wg sync.WaitGroup
	for w := range workers {
		wg.Go(func() {
			var checker record.Checker
			for i := w; i < len(batch); i += workers {
				one := &batch[i]
				if one.Verdict == Shown || one.Verdict == Older {
					one.facts, one.prev, one.link, one.err = checkRecord(&checker, one.Packed, c.Strength)
				}
				one.personal = one.Verdict == Shown && c.Personal != nil && c.Personal(kind, one.Packed)
				one.nonASCII = one.Verdict == Shown && one.err == nil && HasNonASCII(one.Packed)
				one.Packed = nil
			}
		})
	}
	wg.Wait()
}

func checkRecord(checker *record.Checker, packed []byte, strength int) (facts record.Facts, prev, link string, err error) {
	r, err := record.Parse(packed)
	if err != nil {
		return facts, "", "", err
	}
	text := func(key string) string {
		v, _ := r.Get(key)
		t, _ := v.(record.Text)
		return string(t)
	}
	normal, err := r.Normal()
	if err != nil {
		return facts, "", "", err
	}
	facts, err = checker.Check(normal, strength)
	return facts, text(record.KeyPrevHash), text(record.KeyLink), err
}

// queue checks the integrity of a replication queue file. The content is not examined, since it
// tracks deliveries and is not part of the chain.
func (c *check) queue(ctx context.Context, name, kind string) error {
	f, size, err := c.root.open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		c.found(unreadable(name, err))
		return nil
	}
	defer func() { _ = f.Close() }()
	if size > chainfile.MaxFile {
		c.found(Finding{File: name, Kind: kind, Reason: TooLarge, Detail: fmt.Sprintf("the file has %d bytes; only the first %d, which the original can use, are read", size, int64(chainfile.MaxFile))})
		size = chainfile.MaxFile
	}
	for frame, err := range chainfile.Scan(f, size, nil, c.root.effort) {
		if err == nil {
			err = context.Cause(ctx)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if frame.Err == nil {
			continue
		}
		at, reason := frame.Offset, Damaged
		if at == 0 {
			reason = WrongHeader
		}
		c.found(Finding{File: name, Kind: kind, Offset: &at, Header: frame.Key, Reason: reason, Detail: frame.Err.Error()})
	}
	return nil
}
