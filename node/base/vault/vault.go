package vault

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
)

// Names of the vault's directory and of the files in it.
const (
	Dir      = "vault"
	Sealed   = "sealed"
	Mark     = "mark.json"
	old      = "sealed.old"
	lockFile = "lock"

	maxMark = 4096
)

// Vault is an open vault. It is safe for concurrent use, including by several processes. A write
// that returns nil is durable.
//
// Besides the errors it documents, any method can return a disk or context error,
// [*durable.DamageError], [*RollbackError], [*durable.PermissionError], [ErrWrongKey] if another
// process changed the key, [durable.ErrLocked] if another process holds the lock too long, and
// [ErrLocked] after [Vault.Close].
type Vault struct {
	dir     string // absolute path
	network ledger.Hash
	// earlier lists the networks before the vault's own.
	earlier []ledger.Hash
	// anyNetwork disables the check of the file's network. It stays set for a backup's copy of a
	// vault. For the node's own vault, [Vault.bindToNetwork] clears it.
	anyNetwork bool

	mu sync.Mutex // guards the remaining fields
	// key is kept so that [OpenBeside] can open a copy of the vault.
	key      Key
	wrapping []byte    // the wrapping key, valid across rewrites
	file     *preamble // preamble of the current file
	sealer   *sealer
	size     int64  // bytes of the file read so far
	writes   uint64 // writes read so far
	byID     map[uuid.UUID]*memEntry
	byCommit map[ledger.Hash]*memEntry
	order    []*memEntry // in insertion order
	closed   bool
	lastRead fileState // the files when they were last read to the end

	// chain is the hash chain over the bytes read so far.
	chain     chain
	withFiles []*memEntry // the entries that have a stored file

	nameRanks map[ledger.Hash]int     // cached by [Vault.NameRanks]
	byName    map[string]namedEntries // cached by [Vault.Named]
}

// memEntry is the in-memory form of an entry.
type memEntry struct {
	id     uuid.UUID
	ballot string
	salt   Salt
	// person is the result of [Person.Canonical].
	person []byte
	commit ledger.Hash
	Details
	folded []byte // cached by [Vault.Match]
}

func (h *memEntry) entry() (Entry, error) {
	e := Entry{ID: h.id, Ballot: h.ballot, Salt: h.salt, Details: h.Details}
	if json.Unmarshal(h.person, &e.Person) != nil {
		return e, errBadFrame
	}
	return e, nil
}

// Create creates an empty vault in a data directory. It returns [ErrExists] if there already is
// one.
func Create(ctx context.Context, data string, network ledger.Hash, key Key) (err error) {
	v, err := in(data, network)
	if err != nil {
		return err
	}
	if err := durable.MkdirAll(v.dir); err != nil {
		return err
	}
	unlock, err := v.lock(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	switch f, err := v.openFile(); {
	case err == nil:
		return errors.Join(ErrExists, f.Close())
	case !errors.Is(err, ErrNoVault):
		return err
	}
	how := newDerivation(key)
	wrapping, err := how.wrapping(key)
	if err != nil {
		return err
	}
	first := header{Format: sealedFormat, Version: sealedVersion, Vault: uuid.New(), Network: network, derivation: how}
	file, _, err := first.seal(wrapping)
	if err != nil {
		return err
	}
	if err := durable.WriteFile(v.path(Sealed), file.raw, 0o600); err != nil {
		return err
	}

	v.file = file
	v.chain.add(file.raw)
	v.saveSums(nil)
	return nil
}

// Exists reports whether a data directory has a vault, or had one.
func Exists(data string) bool {
	for _, name := range []string{Sealed, Mark} {
		if _, err := os.Lstat(filepath.Join(data, Dir, name)); err == nil {
			return true
		}
	}
	return false
}

func in(data string, network ledger.Hash) (*Vault, error) {
	dir, err := filepath.Abs(filepath.Join(data, Dir)) // see durable.Lock
	if err != nil {
		return nil, err
	}
	disableCoreDumps()
	earlier, err := earlierNetworks(data, network)
	return &Vault{dir: dir, network: network, earlier: earlier}, err
}

// Open opens the vault in a data directory, reading and authenticating all of it. In addition to
// the errors listed for [Vault], it can return [ErrNoVault], [ErrWrongKey], [ErrKeyKind] and
// [ErrNetwork]. A vault of another network is moved to this one if it holds only the member list.
func Open(ctx context.Context, data string, network ledger.Hash, key Key) (*Vault, error) {
	v, err := in(data, network)
	if err != nil {
		return nil, err
	}

	v.anyNetwork = true
	if _, err := v.open(ctx, key); err != nil {
		return nil, err
	}
	if err := v.bindToNetwork(ctx); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	return v, nil
}

// OpenBeside opens the copy of a vault in the directory dir with the key that opened v, in order to
// erase entries from it.
func OpenBeside(ctx context.Context, v *Vault, dir string) (*Vault, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	v.mu.Lock()
	key := v.key
	v.mu.Unlock()
	return (&Vault{dir: dir, anyNetwork: true}).open(ctx, key)
}

func (v *Vault) open(ctx context.Context, key Key) (*Vault, error) {
	v.key = key
	file, err := v.loadPreamble()
	if err != nil {
		return nil, err
	}
	if v.wrapping, err = file.wrapping(key); err != nil {
		return nil, err
	}
	if err := v.tidy(ctx); err != nil {
		return nil, err
	}
	if err := v.refresh(); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	v.repairSums(ctx)
	return v, nil
}

// Close zeroes and discards the decrypted data.
func (v *Vault) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.forgetAll()
	clear(v.wrapping)
	v.key = Key{}
	v.closed = true
	return nil
}

// forgetAll zeroes and discards everything read from the file.
func (v *Vault) forgetAll() {
	for _, h := range v.order {
		clear(h.person)
		clear(h.folded)
		*h = memEntry{}
	}
	v.file, v.sealer, v.size, v.writes = nil, nil, 0, 0
	v.chain = chain{}
	v.lastRead = fileState{}
	v.withFiles, v.nameRanks = nil, nil
	v.byName = nil
	v.byID, v.byCommit, v.order = map[uuid.UUID]*memEntry{}, map[ledger.Hash]*memEntry{}, nil
}

// Format implements [fmt.Formatter]. It prints only the directory.
func (v *Vault) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, v.dir) }

// LogValue implements [slog.LogValuer].
func (v *Vault) LogValue() slog.Value { return slog.StringValue(v.dir) }

func (v *Vault) path(name string) string { return filepath.Join(v.dir, name) }

func (v *Vault) lock(ctx context.Context) (func() error, error) {
	return durable.Lock(ctx, v.path(lockFile))
}

// WithWriteLock calls do while holding the write lock of the data directory's vault, if there is
// one, so that its files can be copied consistently. Writers wait in the meantime.
func WithWriteLock(ctx context.Context, data string, do func() error) (err error) {
	if !Exists(data) || !durable.CanWrite(filepath.Join(data, Dir)) {
		return do()
	}
	v, err := in(data, ledger.Hash{})
	if err != nil {
		return err
	}
	unlock, err := v.lock(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	return do()
}

func (v *Vault) damaged(name string, err error) error {
	if errors.As(err, new(*durable.NewerError)) {
		return fmt.Errorf("%s: %w", v.path(name), err)
	}
	return &damagedFileError{durable.DamageError{Path: v.path(name), Detail: err.Error()}}
}

// loadPreamble reads the file's preamble.
func (v *Vault) loadPreamble() (*preamble, error) {
	f, err := v.openFile()
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	return v.readOpening(f)
}

// openFile opens the sealed file, which must not be readable by other users.
func (v *Vault) openFile() (*os.File, error) {
	f, err := os.Open(v.path(Sealed))
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Lstat(v.path(Mark)); err == nil {
			return nil, v.damaged(Sealed, fmt.Errorf("it is missing, although %s shows that it existed", Mark))
		}
		return nil, ErrNoVault
	}
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil {
		err = durable.CheckPrivate(f.Name(), info)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func (v *Vault) readOpening(f *os.File) (*preamble, error) {
	start := make([]byte, maxHeader)
	n, err := f.ReadAt(start, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	file, err := parsePreamble(start[:n])
	if err != nil {
		return nil, v.damaged(Sealed, err)
	}
	if !v.anyNetwork && !v.belongs(file.Network) {
		return nil, ErrNetwork
	}
	return file, nil
}

// refresh reads any new frames. It needs no directory lock: the mark is written after the file and
// read before it, so the file has at least the writes that the mark records. A partial frame beyond
// those is a write in progress or one interrupted by a crash.
//
// Another process may rewrite the vault and overwrite the file being read, so damage is reported
// only if a second attempt also finds it.
func (v *Vault) refresh() error {
	if v.closed {
		return ErrLocked
	}
	state := v.fileState()
	if state.equal(v.lastRead) {
		return nil
	}

	err := v.catchUp()
	if errors.As(err, new(*durable.DamageError)) || errors.As(err, new(*RollbackError)) {
		v.forgetAll()
		err = v.catchUp()
	}
	if err == nil {
		v.lastRead = state
	}
	return err
}

func (v *Vault) catchUp() error {
	acknowledged, marked, err := v.readMark()
	if err != nil {
		return err
	}
	f, err := v.openFile()
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	file, err := v.readOpening(f)
	if err != nil {
		return err
	}
	if marked && acknowledged.Vault != file.Vault {
		return v.damaged(Mark, errors.New("it belongs to another vault"))
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if v.file == nil || !bytes.Equal(file.raw, v.file.raw) || info.Size() < v.size { // first read, or the file was replaced
		if err := v.begin(file); err != nil {
			return err
		}
	}
	if err := v.readFrames(f, acknowledged.Writes); err != nil {
		return err
	}
	if v.writes < acknowledged.Writes {
		return &RollbackError{v.path(Sealed), v.writes, acknowledged.Writes}
	}
	return nil
}

// begin resets the vault to read a new file from its start.
func (v *Vault) begin(file *preamble) error {
	data, err := file.open(v.wrapping)
	if err != nil {
		return err
	}
	defer clear(data)
	s, err := newSealer(data, file.Vault)
	if err != nil {
		return err
	}
	v.forgetAll()
	v.file, v.sealer, v.size, v.writes = file, s, int64(len(file.raw)), file.Before
	v.chain.add(file.raw)
	return nil
}

// readFrames reads up to the last complete frame.
func (v *Vault) readFrames(f *os.File, acknowledged uint64) error {
	if _, err := f.Seek(v.size, io.SeekStart); err != nil {
		return err
	}
	in := bufio.NewReaderSize(f, 64<<10)
	for {
		link := v.chain.next()
		entries, size, err := v.sealer.readFrame(io.TeeReader(in, link), v.writes+1)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case (errors.Is(err, errCutFrame) || errors.Is(err, errBadFrame)) && v.writes >= acknowledged:
			return nil // this write was never acknowledged
		case errors.Is(err, errCutFrame) || errors.Is(err, errBadFrame):
			return v.damaged(Sealed, fmt.Errorf("%w, in write %d", err, v.writes+1))
		case err != nil:
			return err
		}
		v.take(entries)
		v.chain.extend(link)
		v.size, v.writes = v.size+size, v.writes+1
	}
}

// take adds entries to the in-memory indexes.
func (v *Vault) take(entries []storedEntry) {
	v.nameRanks = nil
	for _, e := range entries {
		h := &memEntry{e.ID, e.Ballot, e.Salt, e.Person, commitment(v.network, e.ID, e.Salt, e.Person), e.Details, nil}
		if n := len(v.order); n > 0 && v.order[n-1].ballot == h.ballot {
			h.ballot = v.order[n-1].ballot // share one string
		}
		v.byID[h.id], v.byCommit[h.commit] = h, h
		for _, network := range v.earlier {
			v.byCommit[commitment(network, h.id, h.salt, h.person)] = h
		}
		v.order = append(v.order, h)
		if h.FileKey != (Salt{}) {
			v.withFiles = append(v.withFiles, h)
		}
	}
}

// readMark returns the mark and whether it exists.
func (v *Vault) readMark() (m mark, ok bool, err error) {
	raw, err := durable.ReadFile(v.path(Mark), maxMark)
	if errors.Is(err, fs.ErrNotExist) {
		return m, false, nil
	}
	if err != nil {
		return m, false, err
	}
	if m, err = parseMark(raw); err != nil {
		return m, false, v.damaged(Mark, err)
	}
	return m, true, nil
}

// acknowledge records the number of writes in the mark. It must be called before a write is
// reported as successful.
func (v *Vault) acknowledge(vault uuid.UUID, writes uint64) error {
	return jsonfile.Write(v.path(Mark), mark{markFormat, sealedVersion, vault, writes}, 0o600)
}

// read refreshes the vault and calls do with mu held.
func (v *Vault) read(do func() error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.refresh(); err != nil {
		return err
	}
	return do()
}

// update is like read, but also takes the write lock and cleans up after crashes.
func (v *Vault) update(ctx context.Context, do func() error) (err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return ErrLocked
	}
	unlock, err := v.lock(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	if err := v.tidyLocked(); err != nil {
		return err
	}
	if err := v.refresh(); err != nil {
		return err
	}
	return do()
}

// Put adds entries atomically and returns the number that were new. An identical existing entry is
// left unchanged, so an interrupted call can be repeated. A different entry with the same ID fails
// with [ErrOther]. Errors about one entry give its position, counting from 1.
func (v *Vault) Put(ctx context.Context, entries ...Entry) (added int, err error) {
	if len(entries) > MaxBatch {
		return 0, fmt.Errorf("%w: at most %d entries at once", errTooLarge, MaxBatch)
	}
	for i := range entries {
		if err := entries[i].check(); err != nil {
			return 0, fmt.Errorf("entry %d: %w", i+1, err)
		}
	}
	err = v.update(ctx, func() error {
		fresh := make([]storedEntry, 0, len(entries))
		seen := map[uuid.UUID]*Entry{}
		for i := range entries {
			e := &entries[i]
			person := e.Person.Canonical()
			inBatch := seen[e.ID]
			stored := v.byID[e.ID]
			if differsFromRepeat(e, inBatch) || differsFromStored(e, person, stored) {
				return fmt.Errorf("entry %d: %w", i+1, ErrOther)
			}
			if stored == nil && inBatch == nil {
				fresh = append(fresh, storedEntry{e.ID, e.Ballot, e.Salt, person, e.Details})
			}
			seen[e.ID] = e
		}
		if added = len(fresh); added == 0 {
			return nil
		}
		if len(v.order)+added > MaxEntries {
			return ErrTooMany
		}
		return v.append(fresh)
	})
	if err != nil {
		added = 0
	}
	return added, err
}

// differsFromRepeat reports whether e conflicts with an earlier entry of its batch that has the same
// ID. earlier is nil if there is none.
func differsFromRepeat(e, earlier *Entry) bool {
	if earlier == nil {
		return false
	}
	return earlier.Salt != e.Salt || earlier.Ballot != e.Ballot || earlier.Person != e.Person
}

// differsFromStored reports whether e conflicts with the stored entry that has the same ID. person is
// the canonical form of e.Person, and stored is nil if there is no such entry.
func differsFromStored(e *Entry, person []byte, stored *memEntry) bool {
	if stored == nil {
		return false
	}
	return stored.salt != e.Salt || stored.ballot != e.Ballot || !bytes.Equal(stored.person, person)
}

// append adds a frame to the file.
func (v *Vault) append(entries []storedEntry) error {
	frame, err := v.sealer.appendFrame(nil, v.writes+1, entries)
	if err != nil {
		return err
	}
	if err := appendAt(v.path(Sealed), v.size, frame); err != nil {
		return err
	}
	if err := v.acknowledge(v.file.Vault, v.writes+1); err != nil { // keep the frame: the mark may have been written
		return err
	}
	v.take(entries)
	v.size, v.writes = v.size+int64(len(frame)), v.writes+1
	v.chain.add(frame)
	v.saveSums(nil)
	return nil
}

// appendAt writes a frame at an offset and syncs it. It drops a partial frame left there by a crash.
func appendAt(path string, offset int64, frame []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	err = f.Truncate(offset)
	if err == nil {
		_, err = f.WriteAt(frame, offset)
	}
	if err == nil {
		err = f.Sync()
	}
	if err != nil { // roll back; at worst this leaves what a crash would
		return errors.Join(err, f.Truncate(offset), f.Close())
	}
	return f.Close()
}

// Get returns the entry with an ID, or [ErrNoEntry].
func (v *Vault) Get(id uuid.UUID) (e Entry, err error) {
	err = v.read(func() error { e, err = v.found(v.byID[id]); return err })
	return e, err
}

// Missing returns the IDs that have no entry.
func (v *Vault) Missing(ids ...uuid.UUID) (none []uuid.UUID, err error) {
	err = v.read(func() error {
		none = slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return v.byID[id] != nil })
		return nil
	})
	return none, err
}

// ByCommitment returns the entry with a commitment, such as that of a registration, or [ErrNoEntry].
func (v *Vault) ByCommitment(commit ledger.Hash) (e Entry, err error) {
	err = v.read(func() error { e, err = v.found(v.byCommit[commit]); return err })
	return e, err
}

func (v *Vault) found(h *memEntry) (Entry, error) {
	if h == nil {
		return Entry{}, ErrNoEntry
	}
	return h.entry()
}

// Len returns the number of entries.
func (v *Vault) Len() (n int, err error) {
	err = v.read(func() error { n = len(v.order); return nil })
	return n, err
}

// DataDir returns the data directory that holds the vault.
func (v *Vault) DataDir() string { return filepath.Dir(v.dir) }

// Network returns the ID of the vault's network.
func (v *Vault) Network() ledger.Hash { return v.network }
