package original

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/chainfile"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// SetAsideDir is the subdirectory of the adapter directory for records that must not be published.
// It holds one chain file, <kind>.pydb, per private kind, readable only by its owner.
const SetAsideDir = "set-aside"

// ImportOptions configure [Import].
type ImportOptions struct {
	Root  *dataroot.Root
	Kinds []string // import only records of these kinds; empty means everything
	// Personal accepts votes that contain the voter's birth date or name. They are refused by
	// default, because the ledger is public.
	Personal bool
	// RefusedPersonal, if not nil, is called before the refusal of each vote with a name or birth
	// date is reported.
	RefusedPersonal func() error

	Dir   string          // the adapter directory
	Users *users.Accounts // receives the imported users
	// Running indicates that a node is serving the adapter directory. Items that the node caches in
	// memory are then skipped.
	Running bool

	// Problem is called for each item that is not imported, up to the limits of
	// [dataroot.FindingLimiter]; the rest are counted and summarised at the end. Progress receives
	// the number of records processed. Both are called from one goroutine.
	Problem  func(Problem) error
	Progress func(records uint64)
	// Unused, if not nil, is called like Problem for files that are never imported. See
	// [dataroot.Root.Unused].
	Unused func(dataroot.Finding) error
}

// Problem describes an item that was not imported.
type Problem struct {
	Finding dataroot.Finding // the location; reason and detail are empty if Err is set
	Fate    records.Fate     // Conflict, Refused, Failed or LeftOut
	Err     error
}

// ItemCounts tallies the import of one category of items.
type ItemCounts struct {
	New     int `json:"new"`
	Same    int `json:"same"` // already present
	LeftOut int `json:"left_out"`
}

// ImportedKind summarises the import of one chain.
type ImportedKind struct {
	Deleted         uint64 `json:"deleted"`
	Older           uint64 `json:"older"`   // superseded by newer records, and skipped
	Damaged         uint64 `json:"damaged"` // damaged regions and records
	Private         bool   `json:"private"`
	SetAside        string `json:"set_aside,omitempty"` // for a private kind, the file that holds its records
	records.Summary        // the remaining records; those set aside count as stored
}

// Imported summarises the import of a data directory.
type Imported struct {
	Kinds map[string]*ImportedKind `json:"kinds"`
	Users ItemCounts               `json:"users"`
	Site  ItemCounts               `json:"site_id"`
	Keys  ItemCounts               `json:"key_pairs"`
	Hosts ItemCounts               `json:"hosts"`
	Files ItemCounts               `json:"files"`
}

// Total sums the records of all kinds. Damaged regions count as refused.
func (s *Imported) Total() (sum records.Summary) {
	for _, k := range s.Kinds {
		sum.Add(k.Summary)
	}
	return sum
}

// importer holds the state of a running import.
type importer struct {
	ImportOptions
	w    *intake.Writer
	sum  *Imported
	done uint64

	capped, cappedUnused dataroot.FindingLimiter
	told                 error // first error returned by Problem or Unused
}

// problem reports an item that was not imported. It returns the first error that Problem has
// returned so far.
func (i *importer) problem(p Problem) error {
	if i.told == nil && i.capped.Allow(p.Finding.File) {
		i.told = i.Problem(p)
	}
	return i.told
}

// found reports an unreadable or ignored item. Any error is returned by the next call to
// [importer.problem].
func (i *importer) found(f dataroot.Finding) {
	switch {
	case f.Reason != dataroot.NotTaken:
		_ = i.problem(Problem{Finding: f, Fate: records.Refused})
	case i.told == nil && i.Unused != nil && i.cappedUnused.Allow(f.File):
		i.told = i.Unused(f)
	}
}

// Import imports an original server's data directory without modifying it. Users with their
// passwords, the site ID, key pairs, replication hosts and user files go into this node's
// directories, and records go into its log. Records of private kinds are set aside instead of
// published.
//
// Import never overwrites anything, so it can be repeated to resume after an interruption.
// Everything it has reported is durable. The summary is valid even if there is an error, which
// comes from the store, from reading, from Problem or from ctx.
func Import(ctx context.Context, w *intake.Writer, o ImportOptions) (*Imported, error) {
	i := &importer{ImportOptions: o, w: w, sum: &Imported{Kinds: map[string]*ImportedKind{}}}
	if len(o.Kinds) == 0 {
		if err := i.site(ctx); err != nil {
			return i.sum, err
		}
	}
	for _, s := range o.Root.Sources(i.found) {
		if !i.wants(s.Kind) {
			continue
		}
		if err := i.source(ctx, s); err != nil {
			return i.sum, fmt.Errorf("%s: %w", s.File, err)
		}
	}
	if len(o.Kinds) == 0 {
		o.Root.Unused(i.found)
	}
	for _, f := range i.capped.Rest() {
		if i.told == nil {
			i.told = i.Problem(Problem{Finding: f, Fate: records.LeftOut})
		}
	}
	for _, f := range i.cappedUnused.Rest() {
		if i.told == nil {
			i.told = i.Unused(f)
		}
	}
	return i.sum, i.told
}

func (i *importer) wants(kind string) bool {
	return len(i.Kinds) == 0 || slices.Contains(i.Kinds, kind)
}

// take tallies the result for one item, and reports the item if it was skipped.
func (i *importer) take(sum *ItemCounts, file string, taken bool, err error) error {
	switch {
	case err != nil:
		sum.LeftOut++
		return i.problem(Problem{Finding: dataroot.Finding{File: file}, Fate: records.LeftOut, Err: err})
	case taken:
		sum.New++
	default:
		sum.Same++
	}
	return nil
}

// errRunning is the reason for skipping an item that a running server caches in memory.
var errRunning = errors.New("the node is running and keeps its own copy in memory; stop it and import again")

// site imports everything except records.
func (i *importer) site(ctx context.Context) error {
	if err := i.users(ctx); err != nil {
		return err
	}
	a, err := legacy.NewAdopter(i.Dir)
	if err != nil {
		return err
	}
	defer a.Close()

	if id := i.Root.SiteID(i.found); id != uuid.Nil {
		taken, err := false, errRunning
		if !i.Running {
			taken, err = a.SiteID(id)
		}
		if err := i.take(&i.sum.Site, "pyservid.init", taken, err); err != nil {
			return err
		}
	}
	for _, k := range i.Root.Keys(i.found) {
		taken, err := a.Key(k.Name, k.Private)
		if err := i.take(&i.sum.Keys, "private/"+k.Name, taken, err); err != nil {
			return err
		}
	}
	hosts, err := i.Root.Hosts(ctx, i.found)
	if err != nil {
		return err
	}
	for _, host := range hosts {
		taken, err := false, errRunning
		if !i.Running {
			taken, err = a.Host(host)
		}
		if err := i.take(&i.sum.Hosts, "ihosts.pydb "+host, taken, err); err != nil {
			return err
		}
	}
	return i.files(ctx, a)
}

func (i *importer) users(ctx context.Context) error {
	var all []users.Imported
	for _, u := range i.Root.Users(i.found) {
		all = append(all, users.Imported{Name: u.Name, Flags: users.Flags(u.Flags), Hash: users.LegacyHash(u.Password)})
	}
	if len(all) == 0 {
		return nil
	}
	each, err := i.Users.ImportEach(ctx, all)
	if err != nil {
		return err
	}
	for n, u := range all {
		err := each[n]
		taken := err == nil
		if errors.Is(err, users.ErrImported) {
			err = nil
		}
		if err := i.take(&i.sum.Users, ".pyvserv/passwd.secret "+u.Name, taken, err); err != nil {
			return err
		}
	}
	return nil
}

func (i *importer) files(ctx context.Context, a *legacy.Adopter) error {
	for f, err := range i.Root.Files(ctx, i.found) {
		if err != nil {
			return err
		}
		taken, err := adoptFile(a, f)
		if err := i.take(&i.sum.Files, f.Path(), taken, err); err != nil {
			return err
		}
	}
	return i.told
}

func adoptFile(a *legacy.Adopter, f dataroot.UserFile) (bool, error) {
	name, err := users.NormalName(f.User) // the adapter uses normalised user names
	if err != nil {
		return false, err
	}
	if err := a.Fits(f.Size); err != nil {
		return false, err
	}
	content, err := f.Open()
	if err != nil {
		return false, err
	}
	defer func() { _ = content.Close() }()
	return a.File(name, f.Name, content)
}

// source imports a chain file. A kind may have two: the server's and the desktop programs'.
func (i *importer) source(ctx context.Context, s dataroot.Source) (err error) {
	chain := i.Root.Chain(s, i.found)
	if i.told != nil || chain == nil {
		return i.told
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	kind := s.Kind
	name := kind
	if s.Private && !i.w.Genesis().IsPrivate(kind) {
		name = s.File // counted separately from the published records of that kind
	}
	sum := i.sum.Kinds[name]
	if sum == nil {
		sum = new(ImportedKind)
		i.sum.Kinds[name] = sum
	}
	defer func() {
		if errors.Is(err, dataroot.ErrManyRecords) {
			err = i.problem(Problem{Finding: dataroot.Finding{File: s.File, Kind: kind, Reason: dataroot.TooMany, Detail: dataroot.ErrManyRecords.Error()}, Fate: records.Refused})
		}
	}()
	if s.Private || i.w.Genesis().IsPrivate(kind) {
		sum.Private = true
		return i.setAside(ctx, chain, sum)
	}
	wrong := ledger.CheckKind(kind) // if set, every record is refused for this reason
	counts := new(chainCounts)
	// The records' authors are unknown, so none of them may speak for this node's party.
	w := i.w.By(authority.Author{Who: "an original server's data directory"})
	if !i.Personal {
		w = w.Guarding(intake.NoPersonalVotes)
	}
	written, err := w.Write(ctx, i.inputs(ctx, chain, counts), false, func(o records.Outcome) error {
		i.settled()
		if o.Fate == records.Stored || o.Fate == records.Duplicate {
			return nil
		}
		if i.RefusedPersonal != nil && isPersonalRefusal(o.Err) {
			if err := i.RefusedPersonal(); err != nil {
				return err
			}
		}

		at := o.Offset
		p := Problem{Finding: dataroot.Finding{File: s.File, Kind: kind, Offset: &at, Header: o.Key}, Fate: o.Fate, Err: o.Err}
		if wrong != nil {
			p.Err = &records.InputError{Reason: records.BadKind, Detail: wrong.Error()}
		}
		return i.problem(p)
	})
	sum.Add(written)
	sum.Deleted += counts.deleted.Load()
	sum.Older += counts.older.Load()
	sum.Damaged += counts.damaged.Load()
	return err
}

// chainCounts is atomic because the reader may still be running after an import is aborted.
type chainCounts struct{ deleted, older, damaged atomic.Uint64 }

func (i *importer) settled() {
	if i.done++; i.Progress != nil {
		i.Progress(i.done)
	}
}

// inputs yields a chain's current records, and its damaged regions as inputs with an error.
func (i *importer) inputs(ctx context.Context, chain *dataroot.Chain, counts *chainCounts) iter.Seq2[records.Input, error] {
	return func(yield func(records.Input, error) bool) {
		n := 0
		for item, err := range chain.Items(ctx) {
			if err != nil {
				yield(records.Input{}, err)
				return
			}
			n++
			in := records.Input{Line: n, Kind: chain.Kind, Text: item.Packed, KeptAs: item.Key, Offset: item.Offset}
			switch item.Verdict {
			case dataroot.Deleted:
				counts.deleted.Add(1)
				continue
			case dataroot.Older:
				counts.older.Add(1)
				continue
			case dataroot.Broken:
				counts.damaged.Add(1)
				in.Err = damagedError(chain, item)
			}
			if in.KeptAs == "" && in.Err == nil {
				in.Err = &records.InputError{Reason: records.HeaderMismatch, Detail: "the record is stored without a header"}
			}
			if !yield(in, nil) {
				return
			}
		}
	}
}

func damagedError(chain *dataroot.Chain, item dataroot.Item) error {
	f := chain.Finding(item)
	return &records.InputError{Reason: records.InputReason(f.Reason), Detail: f.Detail}
}

// setAside merges the current records of a private kind into that kind's set-aside file. The file
// is replaced atomically.
func (i *importer) setAside(ctx context.Context, chain *dataroot.Chain, sum *ImportedKind) (err error) {
	if err := ledger.CheckKind(chain.Kind); err != nil {
		return err // unreachable: a genesis document cannot name an invalid kind
	}
	dir := filepath.Join(i.Dir, SetAsideDir)
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	sum.SetAside = filepath.Join(dir, chain.Kind+".pydb")
	f, err := durable.Create(sum.SetAside, durable.Private)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Abort()) }() // does nothing after Commit
	out := chainfile.NewWriter(f, nil, nil)
	held := map[string]record.ContentID{}
	if err := keepSetAside(sum.SetAside, out, held); err != nil {
		return err
	}
	var checker record.Checker
	strength := i.w.Genesis().StrengthOf(chain.Kind)
	for item, err := range chain.Items(ctx) {
		if err != nil {
			return err
		}
		switch item.Verdict {
		case dataroot.Deleted:
			sum.Deleted++
			continue
		case dataroot.Older:
			sum.Older++
			continue
		case dataroot.Broken:
			sum.Damaged++
		}
		id, bad := contentOf(&checker, chain, item, strength)
		before, known := held[item.Key]
		fate := records.Stored
		switch {
		case bad != nil:
			fate = records.Refused
		case known && before == id:
			fate = records.Duplicate
		case known:
			fate, bad = records.Conflict, fmt.Errorf("%s has another record with this header", sum.SetAside)
		default:
			if err := out.Add(item.Key, item.Packed); err != nil {
				return err
			}
			held[item.Key] = id
		}
		sum.Count(fate)
		i.settled()
		if bad != nil {
			at := item.Offset
			if err := i.problem(Problem{Finding: dataroot.Finding{File: chain.File, Kind: chain.Kind, Offset: &at, Header: item.Key}, Fate: fate, Err: bad}); err != nil {
				return err
			}
		}
	}
	if sum.Stored == 0 {
		return nil
	}
	if err := out.Flush(); err != nil {
		return err
	}
	if err := f.Commit(); err != nil {
		return err
	}
	return durable.SyncDir(i.Dir)
}

// contentOf validates a record and returns its content ID.
func contentOf(checker *record.Checker, chain *dataroot.Chain, item dataroot.Item, strength int) (record.ContentID, error) {
	if item.Verdict == dataroot.Broken {
		return record.ContentID{}, damagedError(chain, item)
	}
	_, facts, err := checker.Normalise(item.Packed, strength)
	if err != nil {
		return record.ContentID{}, err
	}
	return facts.ContentID, records.CheckKept(item.Key, facts.Header)
}

// keepSetAside copies the records set aside earlier to out and indexes them by header in held.
func keepSetAside(path string, out *chainfile.Writer, held map[string]record.ContentID) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	for r, err := range chainfile.Read(f) {
		if err != nil {
			return fmt.Errorf("%s: %w; move it away, and import again", path, err)
		}
		parsed, err := record.Parse(r.Packed)
		if err != nil {
			return fmt.Errorf("%s: %w; move it away, and import again", path, err)
		}
		if held[r.Key], err = parsed.ContentID(); err != nil {
			return err
		}
		if err := out.Add(r.Key, r.Packed); err != nil {
			return err
		}
	}
	return nil
}
