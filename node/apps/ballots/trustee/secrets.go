package trustee

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// Dir is the subdirectory of the data directory that holds one secret per ballot.
const Dir = "trustees"

const (
	suffix         = ".json"
	progressSuffix = ".progress"
	lockFile       = "lock"
	maxFile        = 4 << 10 // bytes
	version        = 1
)

// Secret is a trustee's private state for a ballot. Anyone with a threshold of secrets can decrypt
// every vote.
type Secret struct {
	Network ledger.Hash
	Ballot  record.ContentID
	Trustee int // its number in the ballot's definition, from 1
	Seed    sealed.TrusteeSeed
	// Sum is the sum that the trustee has partially decrypted, or is about to. It is zero until
	// then.
	Sum ledger.Hash
	// Counted is the entry as of which the officer approved decryption, if that is not a close.
	// Otherwise it is nil.
	Counted *election.Place

	Item   bool // the ballot is an item of a meeting
	Opened bool // voting has begun, so a backup from before that would not be enough
	// Restored means that the secret came from a backup or a saved copy. The lost node may have decrypted a
	// sum that this one does not know of.
	Restored bool
}

// New generates a random secret.
func New(network ledger.Hash, ballot record.ContentID, number int) *Secret {
	s := &Secret{Network: network, Ballot: ballot, Trustee: number}
	_, _ = rand.Read(s.Seed[:]) // never fails
	return s
}

// secretFile is the file format of a secret.
type secretFile struct {
	Version  int              `json:"version"`
	About    string           `json:"about"` // for whoever finds the file
	Network  ledger.Hash      `json:"network"`
	Ballot   record.ContentID `json:"ballot"`
	Trustee  int              `json:"trustee"`
	Seed     string           `json:"seed"`
	Item     bool             `json:"item,omitempty"`
	Restored bool             `json:"restored,omitempty"`
	progress                  // in saved copies, and in files written by 0.2.0
}

// progress is the part of a secret that changes. It has a file of its own, because replacing the
// seed's file would free its blocks without overwriting them.
type progress struct {
	Sum     ledger.Hash   `json:"sum,omitzero"`
	Counted *countedPlace `json:"counted,omitempty"`
	Opened  bool          `json:"opened,omitempty"`
}

type countedPlace struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
	Hash   ledger.Hash   `json:"hash"`
}

const about = "A trustee's secret of a ballot. Show it to nobody. With it a lost node of the trustee is replaced; destroy it when the count is final."

// Bytes encodes the secret in its file format.
func (s *Secret) Bytes() ([]byte, error) {
	f := secretFile{
		Version:  version,
		About:    about,
		Network:  s.Network,
		Ballot:   s.Ballot,
		Trustee:  s.Trustee,
		Seed:     hex.EncodeToString(s.Seed[:]),
		Item:     s.Item,
		Restored: s.Restored,
		progress: s.progress(),
	}
	raw, err := json.MarshalIndent(&f, "", "  ")
	return append(raw, '\n'), err
}

func (s *Secret) progress() progress { return progress{s.Sum, (*countedPlace)(s.Counted), s.Opened} }

// Parse decodes the output of [Secret.Bytes]. Its errors never quote the input.
func Parse(raw []byte) (*Secret, error) {
	f := new(secretFile)
	if err := json.Unmarshal(raw, f); err != nil {
		return nil, errors.New("it is not a trustee's secret")
	}
	seed, err := hex.DecodeString(f.Seed)
	switch {
	case f.Version > version:
		return nil, &durable.NewerError{Version: f.Version, Known: version}
	case f.Version < 1 || err != nil || len(seed) != len(sealed.TrusteeSeed{}) || f.Trustee < 1 || f.Trustee > sealed.MaxTrustees || f.Network.IsZero() || f.Ballot == (record.ContentID{}):
		return nil, errors.New("it is not a trustee's secret, or only part of one")
	}
	return &Secret{
		Network:  f.Network,
		Ballot:   f.Ballot,
		Trustee:  f.Trustee,
		Seed:     sealed.TrusteeSeed(seed),
		Sum:      f.Sum,
		Counted:  (*election.Place)(f.Counted),
		Item:     f.Item,
		Opened:   f.Opened,
		Restored: f.Restored,
	}, nil
}

// Secrets is a node's store of trustee secrets. It is safe for use by several processes.
type Secrets struct {
	dir string

	// stepping is held from choosing a trustee's message until it is written, so that no message is
	// sent twice.
	stepping sync.Mutex

	mu      sync.Mutex
	changed chan struct{}
}

// In returns the secrets of a data directory, which need not have any.
func In(data string) *Secrets {
	return &Secrets{dir: filepath.Join(data, Dir), changed: make(chan struct{})}
}

// Changed returns a channel that is closed when this process next writes a secret.
func (s *Secrets) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *Secrets) file(ballot record.ContentID) string {
	return filepath.Join(s.dir, ballot.String()+suffix)
}

func (s *Secrets) progressFile(ballot record.ContentID) string {
	return filepath.Join(s.dir, ballot.String()+progressSuffix)
}

// Ballots returns the sorted IDs of the ballots that have a secret.
func (s *Secrets) Ballots() (ballots []record.ContentID, err error) {
	there, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range there {
		if name, ok := strings.CutSuffix(e.Name(), suffix); ok && e.Type().IsRegular() {
			if id, err := record.ParseContentID(name); err == nil {
				ballots = append(ballots, id)
			}
		}
	}
	return ballots, err
}

// Of returns the secret of a ballot. Without one the error wraps [fs.ErrNotExist].
func (s *Secrets) Of(ballot record.ContentID) (*Secret, error) {
	secret, err := s.read(ballot)
	if !errors.As(err, new(*durable.DamageError)) {
		return secret, err
	}

	// A file that [Secrets.Forget] is overwriting looks damaged, so read it again once the lock is free.
	unlock, lockErr := durable.Lock(context.Background(), filepath.Join(s.dir, lockFile))
	if lockErr != nil {
		return nil, errors.Join(err, lockErr)
	}
	secret, err = s.read(ballot)
	return secret, errors.Join(err, unlock())
}

// read is [Secrets.Of] for a caller that holds the lock.
func (s *Secrets) read(ballot record.ContentID) (*Secret, error) {
	file := s.file(ballot)
	raw, err := durable.ReadFile(file, maxFile)
	if err != nil {
		return nil, err
	}
	secret, err := Parse(raw)
	if err == nil && secret.Ballot != ballot {
		err = fmt.Errorf("it belongs to ballot %v", secret.Ballot)
	}
	if err != nil {
		return nil, &durable.DamageError{Path: file, Detail: err.Error()}
	}
	if err := s.readProgress(secret); err != nil {
		return nil, err
	}
	return secret, nil
}

// readProgress updates a secret from its progress file, if there is one.
func (s *Secrets) readProgress(secret *Secret) error {
	var p progress
	if found, err := jsonfile.Read(s.progressFile(secret.Ballot), maxFile, &p); err != nil || !found {
		return err
	}
	secret.Sum = cmp.Or(p.Sum, secret.Sum)
	secret.Counted = (*election.Place)(p.Counted)
	secret.Opened = secret.Opened || p.Opened
	return nil
}

// locked runs do while holding the directory's lock.
func (s *Secrets) locked(ctx context.Context, do func() error) (err error) {
	if err := durable.MkdirAll(s.dir); err != nil {
		return err
	}
	unlock, err := durable.Lock(ctx, filepath.Join(s.dir, lockFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	return do()
}

// Keep stores a new secret durably. If the ballot already has one, the error wraps [fs.ErrExist].
func (s *Secrets) Keep(ctx context.Context, secret *Secret) error {
	return s.locked(ctx, func() error {
		if _, err := os.Lstat(s.file(secret.Ballot)); !errors.Is(err, fs.ErrNotExist) {
			if err == nil {
				err = &fs.PathError{Op: "create", Path: s.file(secret.Ballot), Err: fs.ErrExist}
			}
			return err
		}
		raw, err := secret.Bytes()
		if err != nil {
			return err
		}
		if err := durable.WriteFile(s.file(secret.Ballot), raw, 0o600); err != nil {
			return err
		}
		s.signalChange()
		return nil
	})
}

// Restore is like [Secrets.Keep] for a secret from a backup or a saved copy. It replaces a damaged one.
func (s *Secrets) Restore(ctx context.Context, secret *Secret) error {
	if _, err := s.Of(secret.Ballot); errors.As(err, new(*durable.DamageError)) {
		if err := s.locked(ctx, func() error { return s.shred(secret.Ballot) }); err != nil {
			return fmt.Errorf("remove the damaged key share: %w", err)
		}
	}

	restored := *secret
	restored.Restored = true
	return s.Keep(ctx, &restored)
}

// noteOpened records that voting has begun in a ballot.
func (s *Secrets) noteOpened(ctx context.Context, ballot record.ContentID) error {
	return s.locked(ctx, func() error {
		secret, err := s.read(ballot)
		if err != nil {
			return err
		}
		secret.Opened = true
		return s.writeProgress(secret)
	})
}

func (s *Secrets) writeProgress(secret *Secret) error {
	if err := jsonfile.Write(s.progressFile(secret.Ballot), secret.progress(), 0o600); err != nil {
		return err
	}
	s.signalChange()
	return nil
}

// signalChange wakes the callers that wait for a secret to change.
func (s *Secrets) signalChange() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.changed)
	s.changed = make(chan struct{})
}

// OtherSumError reports an attempt to partially decrypt a second sum.
type OtherSumError struct{ Gave, Asked ledger.Hash }

func (e *OtherSumError) Error() string {
	return fmt.Sprintf("this trustee gave its share of the sum %s, and gives none of %s: two sums could show how one person voted", e.Gave.Beside(e.Asked), e.Asked.Beside(e.Gave))
}

// Give durably records that sum is being partially decrypted, and returns the secret. If a
// different sum was recorded, the error is an [*OtherSumError].
func (s *Secrets) Give(ctx context.Context, ballot record.ContentID, sum ledger.Hash) (secret *Secret, err error) {
	err = s.locked(ctx, func() error {
		if secret, err = s.read(ballot); err != nil {
			return err
		}
		switch secret.Sum {
		case sum:
			return nil
		case ledger.Hash{}:
			secret.Sum = sum
			return s.writeProgress(secret)
		}
		return &OtherSumError{secret.Sum, sum}
	})
	if err != nil {
		return nil, err
	}
	return secret, nil
}

// Decide records the entry as of which the officer approved decryption; nil means the close.
func (s *Secrets) Decide(ctx context.Context, ballot record.ContentID, counted *election.Place) error {
	return s.locked(ctx, func() error {
		secret, err := s.read(ballot)
		if err != nil {
			return err
		}
		if samePlace(secret.Counted, counted) {
			return nil
		}
		secret.Counted = counted
		return s.writeProgress(secret)
	})
}

// samePlace reports whether a and b are both nil, or name the same entry.
func samePlace(a, b *election.Place) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

// Forget overwrites and deletes a ballot's secret, and any copy that an interrupted write left behind.
// It may survive in saved copies, or on storage that relocates writes. Without a secret, the error
// wraps [fs.ErrNotExist].
func (s *Secrets) Forget(ctx context.Context, ballot record.ContentID) error {
	return s.locked(ctx, func() error {
		secret, err := s.read(ballot)
		mayBeInBackup := !errors.Is(err, fs.ErrNotExist) && (err != nil || !secret.Item)
		if mayBeInBackup {
			if err := s.noteDestroyed(ballot); err != nil {
				return fmt.Errorf("record that a key share is destroyed: %w", err)
			}
		}

		return s.shred(ballot)
	})
}

// shred overwrites and deletes the files of a ballot's secret. The caller holds the lock.
func (s *Secrets) shred(ballot record.ContentID) error {
	unfinished, err := durable.Glob(s.dir, ballot.String()+suffix+durable.Unfinished+"*")
	if err != nil {
		return err
	}
	for _, file := range append(unfinished, s.file(ballot)) {
		if err := durable.Shred(file); err != nil {
			return err
		}
	}
	// The progress goes last: a seed without it could decrypt a second sum.
	if err := os.Remove(s.progressFile(ballot)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return durable.SyncDir(s.dir)
}
