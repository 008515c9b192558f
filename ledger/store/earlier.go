package store

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// EarlierDir is the subdirectory of a data directory that holds a data directory for each earlier
// network, named by a prefix of its ID.
const EarlierDir = "earlier"

// OwnLedgerDir is the subdirectory of an earlier network's data directory that holds the node's own
// copy of the ledger, after the final one has replaced it.
const OwnLedgerDir = LedgerDir + ".own"

// DamagedLedgerDir is the subdirectory that holds a damaged copy after an intact one has replaced it.
const DamagedLedgerDir = LedgerDir + ".damaged"

// CheckDatabase verifies the checksums of the closed database in a directory, if that exists.
func CheckDatabase(ctx context.Context, path string) error {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, err := pebbledb.Open(path, pebbledb.Options{ReadOnly: true, MustExist: true})
	if err != nil {
		return err
	}
	for _, damage := range db.CheckTables(ctx) {
		err = cmp.Or(err, damage)
	}
	return cmp.Or(err, errors.Join(db.Damage()...), db.Close())
}

// EarlierData returns the data directory of an earlier network.
func EarlierData(data string, network ledger.Hash) string {
	return filepath.Join(data, EarlierDir, network.Short())
}

// HomeOf returns the data directory that contains data, if data is that of the given earlier
// network. Otherwise it returns data.
func HomeOf(data string, network ledger.Hash) string {
	if home := filepath.Dir(filepath.Dir(filepath.Clean(data))); EarlierData(home, network) == filepath.Clean(data) {
		return home
	}
	return data
}

// Earlier is the final ledger of an earlier network.
type Earlier struct {
	*Store
	Own ledger.Origin // this node's key in that network

	// entries is set by earlierWith, to the number of entries of the requested kind.
	entries uint64
}

// SetEarlier tells s about the ledgers that precede it, oldest first, so that it neither appends nor
// counts their records a second time. Call it before s is used. The function is called on demand,
// and must always return the same ledgers.
func SetEarlier(s *Store, earlier func(context.Context) []Earlier) { s.earlier = earlier }

// FindContent returns an entry of any kind with a content ID, from s or an earlier ledger. It returns
// nil if there is none.
func FindContent(ctx context.Context, s *Store, id record.ContentID) (*Stored, error) {
	ledgers := []Earlier{{Store: s}}
	if s.earlier != nil {
		ledgers = append(ledgers, s.earlier(ctx)...)
	}

	for _, l := range ledgers {
		copies, err := Copies(ctx, l.Store, "", id)
		if err != nil {
			return nil, err
		}
		if len(copies) > 0 {
			return copies[0], nil
		}
	}
	return nil, nil
}

// earlierWith returns the earlier ledgers that have entries of a kind.
func (s *Store) earlierWith(ctx context.Context, kind string) (some []Earlier, err error) {
	if s.earlier == nil {
		return nil, nil
	}
	for _, e := range s.earlier(ctx) {
		c, err := CatalogOf(ctx, e.Store)
		if err != nil {
			return nil, err
		}
		if e.entries = c.Count(kind); e.entries > 0 {
			some = append(some, e)
		}
	}
	return some, nil
}

// mayHold reports whether any of the ledgers may have a record with the given kind and header. A
// false result is certain. It compares the headers' timestamps in memory, so checking a new record
// costs no disk read, however many earlier ledgers there are.
func mayHold(ctx context.Context, ledgers []Earlier, kind string, id uuid.UUID) (bool, error) {
	for _, e := range ledgers {
		x, release, err := e.records(ctx, kind)
		if err != nil {
			return false, err
		}
		found := x.times.has(raw.UUIDTime(id))
		release()

		if found {
			return true, nil
		}
	}
	return false, nil
}

// holdsRecord reports whether one of the ledgers has the record of an entry.
func holdsRecord(ctx context.Context, ledgers []Earlier, e *Stored) (bool, error) {
	if may, err := mayHold(ctx, ledgers, e.Header.Kind, e.Header.RecordUUID); !may {
		return false, err
	}
	id, err := contentOf(e)
	if err != nil {
		return false, err
	}

	for _, l := range ledgers {
		if copies, err := Copies(ctx, l.Store, e.Header.Kind, id); err != nil || len(copies) > 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// checkEarlier marks the drafts that repeat a record of an earlier network.
func (s *Store) checkEarlier(ctx context.Context, drafts []draft) error {
	for i := range drafts {
		d := &drafts[i]
		if d.Kind == ledger.KindWitness {
			continue
		}

		earlier, err := s.earlierWith(ctx, d.Kind)
		if err == nil {
			err = d.compareWith(ctx, earlier)
		}
		if err != nil && ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil { // a damaged earlier ledger must not stop writes to the current one
			s.opts.Logger.Warn("cannot check whether an earlier network has this record", "header", d.Facts.Header, "error", err)
		}
	}
	return nil
}

// compareWith looks a draft up in the earlier ledgers. It sets d.offset to their number of entries
// of its kind, and d.repeats to an error if one of them has a duplicate or a conflicting record.
func (d *draft) compareWith(ctx context.Context, ledgers []Earlier) error {
	for _, e := range ledgers {
		d.offset += e.entries
	}
	if may, err := mayHold(ctx, ledgers, d.Kind, d.Facts.Header); !may {
		return err
	}

	for _, key := range []string{d.contentKey, d.headerKey} {
		for _, e := range ledgers {
			refs, err := e.refs(ctx, key)
			if err != nil {
				return err
			}
			i := slices.IndexFunc(refs, func(at Ref) bool {
				party := e.genesis.Names(at.Origin) && !e.Disputed(at)
				// A record is a duplicate if any party's log in the earlier network has the same
				// content. Ballots and votes need no exception here, unlike within one network,
				// because a ballot cannot continue after its network has ended.
				return (party && key == d.contentKey) || d.yieldsTo(at.Origin == e.Own, party)
			})
			switch {
			case i < 0:
				continue
			case key == d.contentKey:
				d.repeats = &DuplicateError{Ref: refs[i], Ended: e.genesis.Network()}
			default:
				d.repeats = &ConflictError{Ref: refs[i], Ended: e.genesis.Network()}
			}
			return nil
		}
	}
	return nil
}
