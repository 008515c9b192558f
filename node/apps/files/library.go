package files

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// State says what this node has of a file.
type State string

// The states of a file.
const (
	Here        State = "here"         // the node has the bytes
	Unconfirmed State = "unconfirmed"  // this party's record waits for the cosigners
	Waiting     State = "waiting"      // the node has yet to fetch the bytes
	Missing     State = "missing"      // the node had the bytes, and no user erased them
	Damaged     State = "damaged"      // the bytes failed their last check
	ToErase     State = "to-erase"     // the owner or this party says erased, but the node has bytes
	Erased      State = "erased"       // a user of this node erased the bytes
	Withdrawn   State = "withdrawn"    // the owner says erased, and the node has no bytes
	NotRecorded State = "not-recorded" // the node has bytes, but the ledger has no record of them
	Unknown     State = "unknown"      // likewise, but the node's copy of the ledger may be incomplete
)

// item joins what the ledger and the disk have of one file.
type item struct {
	id ledger.Hash
	history
	holding
	mayLackRecord bool // see [library.mayLackRecords]
}

// state returns the file's state for the party own. It is empty if users need not see the file.
func (it item) state(own ledger.Origin) State {
	switch {
	case it.add == nil && it.hasBytes() && it.mayLackRecord:
		return Unknown
	case it.add == nil && it.hasBytes():
		return NotRecorded
	case it.add == nil, !it.add.confirmed && it.add.party != own:
		return ""
	case it.hasBytes() && (it.hasMarker() || it.withdrawn(own)):
		return ToErase
	case it.hasMarker(), !it.said(own, notary.Erased).IsZero():
		return Erased
	case it.withdrawn(own):
		return Withdrawn
	case it.hasObject() && it.isDamaged():
		return Damaged
	case it.hasObject() && !it.add.confirmed:
		return Unconfirmed
	case it.hasObject():
		return Here
	case it.add.party == own, it.claim(own, notary.Received) != nil:
		return Missing
	}
	return Waiting
}

// isDamaged reports whether the object of a recorded file is known to be wrong.
func (it item) isDamaged() bool { return it.damaged || it.size != it.add.Size }

// isIntact reports whether the node has a recorded file, and knows of no damage to it.
func (it item) isIntact() bool { return it.hasObject() && !it.isDamaged() }

// home returns the directory in which the file's object belongs.
func (it item) home(own ledger.Origin) string {
	switch {
	case it.dir != "" && !it.hasMarker():
		return it.dir
	case it.add != nil && it.add.party == own:
		return OwnDir
	}
	return ReceivedDir
}

// owner returns the party to whose quota the file counts. It is zero if that is unknown.
func (it item) owner(own ledger.Origin) ledger.Origin {
	switch {
	case it.add != nil:
		return it.add.party
	case it.dir == OwnDir:
		return own
	}
	return ledger.Origin{}
}

// added returns when the owner recorded the file, or zero.
func (it item) added() time.Time {
	if it.add == nil {
		return time.Time{}
	}
	return it.add.time
}

// library reads the files of a data directory. It does not need a running node.
type library struct {
	reader  *records.Reader
	own     ledger.Origin
	catalog *catalog
	disk    *disk
}

func newLibrary(data string, r *records.Reader, own ledger.Origin) *library {
	return &library{reader: r, own: own, catalog: newCatalog(r, own), disk: newDisk(data)}
}

// item returns the current facts about a file, which may be unknown.
func (l *library) item(ctx context.Context, id ledger.Hash) (item, error) {
	if err := l.catalog.update(ctx); err != nil {
		return item{}, err
	}

	it, err := l.lastKnown(id)
	it.mayLackRecord = it.add == nil && l.mayLackRecords(ctx)
	return it, err
}

// mayLackRecords reports whether the node lacks an earlier network's ledger, or is paused after a rollback.
func (l *library) mayLackRecords(ctx context.Context) bool {
	isPaused := netstatus.MayLackOwnEntries(health.ReadRestoreState(l.disk.data).Pause())
	return isPaused || l.reader.Missing(ctx) != nil
}

// lastKnown is like item, but does not look for new statements.
func (l *library) lastKnown(id ledger.Hash) (item, error) {
	held, err := l.disk.stat(id)
	return item{id: id, history: l.catalog.get(id), holding: held}, err
}

// items returns the files that have a state, newest first.
func (l *library) items(ctx context.Context) ([]item, error) {
	if err := l.catalog.update(ctx); err != nil {
		return nil, err
	}
	holdings, err := l.disk.scan()
	if err != nil {
		return nil, err
	}

	var all []item
	for id, h := range l.catalog.all() {
		all = append(all, item{id: id, history: h, holding: holdings[id]})
		delete(holdings, id)
	}
	mayLackRecord := len(holdings) > 0 && l.mayLackRecords(ctx)
	for id, held := range holdings {
		all = append(all, item{id: id, holding: held, mayLackRecord: mayLackRecord})
	}

	all = slices.DeleteFunc(all, func(it item) bool { return it.state(l.own) == "" })
	slices.SortFunc(all, func(a, b item) int { return cmp.Or(b.added().Compare(a.added()), a.id.Compare(b.id)) })
	return all, nil
}

// mayExchange reports whether a key may send and receive files: it belongs to a party of the current
// network, and no network has frozen its log.
func (l *library) mayExchange(ctx context.Context, key ledger.Origin) bool {
	return l.reader.Genesis().Names(key) && !slices.Contains(l.reader.FrozenKeys(ctx), key)
}

// check hashes every recorded file on the disk, and remembers which are damaged.
func (l *library) check(ctx context.Context, p problem.Progress) error {
	all, err := l.items(ctx)
	if err != nil {
		return err
	}

	all = slices.DeleteFunc(all, func(it item) bool { return it.add == nil || !it.hasObject() })
	for i, it := range all {
		p.Tell(problem.Work{What: "checking files", Unit: "files", Done: uint64(i), Total: uint64(len(all))})
		if f, _, err := l.disk.openVerified(ctx, it.dir, it.add); err == nil { // a failure shows in the file's state
			_ = f.Close() // it was only read
		}
		if err := context.Cause(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Check hashes the files of a stopped node, and returns the warnings about them.
func Check(ctx context.Context, data string, r *records.Reader) ([]health.Warning, error) {
	own, _ := r.Own()
	l := newLibrary(data, r, own)
	if err := l.check(ctx, nil); err != nil {
		return nil, err
	}
	all, err := l.items(ctx)
	return stateWarnings(all, own), err
}

// stateWarnings returns a warning for each state that needs a person. Everybody who can see the node's
// status sees them, so they have no names.
func stateWarnings(all []item, own ledger.Origin) (warnings []health.Warning) {
	byState := map[State][]ledger.Hash{}
	for _, it := range all {
		state := it.state(own)
		byState[state] = append(byState[state], it.id)
	}

	warn := func(state State, what, hint string, todo *problem.ToDo) {
		ids := byState[state]
		if len(ids) == 0 {
			return
		}
		message := "the file " + ids[0].Short() + " is " + what
		if len(ids) > 1 {
			message = problem.Plural(len(ids), "file", "files") + ", such as " + ids[0].Short() + ", are " + what
		}
		warnings = append(warnings, health.Warning{
			Reason:  "files-" + string(state),
			Message: message,
			Hint:    hint,
			ToDo:    todo,
		})
	}
	warn(ToErase, "to erase, as the owner or this party has asked", "to keep evidence, do nothing; otherwise erase", problem.Do(problem.EraseFiles))
	warn(Missing, "missing from this node's disk", refetchHint, problem.Do(problem.RestoreStore, "", OwnDir))
	warn(Damaged, "damaged", refetchHint, problem.Do(problem.ListFiles))
	warn(NotRecorded, "not recorded in the ledger, and so neither notarised nor shared",
		"download it and add it again, then erase this copy", problem.Do(problem.ListFiles))
	return warnings
}

const refetchHint = "the node fetches a shared file again when a party that has it is online; " +
	"otherwise erase it, or restore it from a backup"
