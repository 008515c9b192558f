package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
)

// The console keeps the codes of cards in the vault, and renders cards from them on demand. In this
// file, a ballot is identified by its ID before any amendment.

// storedCode is the encoding of a [cards.Held].
type storedCode struct {
	Entry    uuid.UUID        `json:"entry,omitzero"`
	Ballot   record.ContentID `json:"ballot"`
	Voter    string           `json:"voter"`
	Code     string           `json:"code,omitempty"`
	Key      election.CardKey `json:"key,omitzero"`
	Language language.Tag     `json:"language,omitzero"`
}

var errBadCodes = errors.New("the stored codes are malformed") // the cause could quote one

func decodeCodes(raw []byte) (all []storedCode, err error) {
	if raw != nil && json.Unmarshal(raw, &all) != nil {
		return nil, errBadCodes
	}
	return all, nil
}

func updateCodes(ctx context.Context, v *vault.Vault, ballot record.ContentID, change func([]storedCode) []storedCode) error {
	return v.UpdateCodes(ctx, ballot, func(raw []byte) ([]byte, error) {
		all, err := decodeCodes(raw)
		if err != nil {
			return nil, err
		}
		if all = change(all); len(all) == 0 {
			return nil, nil
		}
		return json.Marshal(all)
	})
}

// Codes returns the codes that the node keeps for a ballot, including those of replaced cards, and
// those in card files that have not been migrated yet.
func Codes(v *vault.Vault, ballot record.ContentID) ([]cards.Held, error) {
	if v == nil {
		return nil, vault.ErrLocked
	}
	all, err := CardFilesOf(v.DataDir(), ballot).Codes()
	if err != nil {
		return nil, err
	}
	raw, err := v.ReadCodes(ballot)
	if err != nil {
		return nil, err
	}
	stored, err := decodeCodes(raw)
	for _, s := range stored {
		h := cards.Held{Entry: s.Entry, Ballot: s.Ballot, VoterID: s.Voter, Key: s.Key, Language: s.Language}
		if s.Code != "" {
			if h.Code, err = election.ParseCode(s.Code); err != nil {
				return nil, errBadCodes
			}
		}
		all = append(all, h)
	}
	return all, err
}

// StoreCodes durably adds the codes of new cards to the vault. Call it before registering them.
func StoreCodes(ctx context.Context, v *vault.Vault, about *cards.About, voters ...cards.Voter) error {
	if v == nil {
		return vault.ErrLocked
	}
	held := make([]cards.Held, len(voters))
	for i, c := range voters {
		held[i] = cards.Held{Entry: c.Entry, Ballot: cmp.Or(c.Ballot, about.ID), VoterID: c.VoterID, Code: c.Code, Key: c.Key, Language: c.Language}
	}
	return addCodes(ctx, v, about.First, held)
}

// addCodes is idempotent. It never drops a code, because the new card's registration may yet fail.
func addCodes(ctx context.Context, v *vault.Vault, ballot record.ContentID, held []cards.Held) error {
	return updateCodes(ctx, v, ballot, func(all []storedCode) []storedCode {
		known := make(map[storedCode]bool, len(all))
		for _, s := range all {
			known[s] = true
		}
		for _, h := range held {
			s := storedCode{Entry: h.Entry, Ballot: h.Ballot, Voter: h.VoterID, Key: h.Key, Language: h.Language}
			if !h.Code.IsZero() {
				s.Code = h.Code.Print()
			}
			if !known[s] {
				all = append(all, s)
			}
		}
		return all
	})
}

// ForgetCodes removes the codes of some vault entries.
func ForgetCodes(ctx context.Context, v *vault.Vault, ballot record.ContentID, entries []uuid.UUID) error {
	gone := make(map[uuid.UUID]bool, len(entries))
	for _, id := range entries {
		gone[id] = true
	}
	return updateCodes(ctx, v, ballot, func(all []storedCode) []storedCode {
		voters := map[string]bool{} // a migrated replacement card names only the voter
		for _, s := range all {
			voters[s.Voter] = voters[s.Voter] || gone[s.Entry]
		}
		return slices.DeleteFunc(all, func(s storedCode) bool { return voters[s.Voter] })
	})
}

// HasCodes reports whether [DeleteCodes] has anything to delete.
func HasCodes(data string, ballot record.ContentID) bool {
	names, err := CardFilesOf(data, ballot).List()
	return err != nil || len(names) > 0 || slices.Contains(vault.BallotsWithCodes(data), ballot)
}

// DeleteCodes destroys all codes and card files of a ballot. It needs no key.
func DeleteCodes(ctx context.Context, data string, ballot record.ContentID) error {
	return errors.Join(vault.DeleteCodes(ctx, data, ballot), CardFilesOf(data, ballot).shredExcept(nil))
}

// DeleteSpentCodes destroys the codes of closed ballots.
func DeleteSpentCodes(ctx context.Context, data string, e ballots.Reader) (err error) {
	for _, ballot := range vault.BallotsWithCodes(data) {
		b, unknown := e.Status(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
		if unknown == nil && b.Phase == election.PhaseClosed {
			err = errors.Join(err, DeleteCodes(ctx, data, ballot))
		}
	}
	return err
}

// MigrateCardFiles moves the codes from the plain card files of earlier releases into the vault, and
// destroys the files. It can be repeated after a crash. A file that cannot be parsed may hold the only
// copy of a code, so it stays; see [UnreadableCardFiles].
func MigrateCardFiles(ctx context.Context, v *vault.Vault) error {
	dirs, err := os.ReadDir(filepath.Join(v.DataDir(), cardsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, dir := range dirs {
		if ballot, other := record.ParseContentID(dir.Name()); other == nil {
			err = errors.Join(err, migrateBallot(ctx, v, ballot))
		}
	}
	return err
}

func migrateBallot(ctx context.Context, v *vault.Vault, ballot record.ContentID) error {
	files := CardFilesOf(v.DataDir(), ballot)
	return withCards(files.Dir, func() error {
		held, unreadable, err := files.salvage()
		if err == nil && len(held) > 0 {
			err = addCodes(ctx, v, ballot, held)
		}
		if err != nil {
			return err
		}
		return files.shredExcept(unreadable)
	})
}

// PlainCardWarnings returns a warning for each ballot whose card files have not been migrated.
func PlainCardWarnings(data string) (all []health.Warning) {
	dirs, _ := os.ReadDir(filepath.Join(data, cardsDir)) // most nodes have none
	for _, dir := range dirs {
		ballot, err := record.ParseContentID(dir.Name())
		if err != nil {
			continue
		}
		files := CardFilesOf(data, ballot)
		if names, _ := files.List(); len(names) > 0 {
			all = append(all, health.Warning{
				Reason:  "plain-cards",
				Message: "the card files in " + files.Dir + " hold names and voting codes unencrypted",
				Hint:    "unlock the private details in the console, which encrypts the codes, or delete the files",
			})
		}
	}
	return all
}

// UnreadableCardFiles returns the paths of a ballot's card files that cannot be migrated.
func UnreadableCardFiles(data string, ballot record.ContentID) ([]string, error) {
	_, unreadable, err := CardFilesOf(data, ballot).salvage()
	return unreadable, err
}

// salvage returns the codes in all files that can be parsed, and the paths of the others.
func (c CardFiles) salvage() (held []cards.Held, unreadable []string, err error) {
	names, err := c.List()
	covered := map[string]bool{} // directories whose sheets only repeat a table, which sorts before them
	for _, name := range names {
		path := filepath.Join(c.Dir, name)
		if covered[filepath.Dir(path)] && strings.HasPrefix(filepath.Base(path), "sheets-") {
			continue
		}
		some, err := ReadCodes(path)
		if err != nil || len(some) == 0 {
			unreadable = append(unreadable, path)
			continue
		}
		held = append(held, some...)
		if filepath.Base(path) == cardsFile {
			covered[filepath.Dir(path)] = true
		}
	}
	return held, unreadable, err
}

// shredExcept destroys the files. Tables go after their sheets, so that salvage works after a crash.
func (c CardFiles) shredExcept(keep []string) error {
	keep = append(keep, c.pageFiles()...)
	for _, dir := range []string{c.Dir, c.Moved()} {
		files, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, f := range slices.Backward(files) {
			path := filepath.Join(dir, f.Name())
			if f.IsDir() || f.Name() == durable.LockFile || slices.Contains(keep, path) {
				continue
			}
			if err := vault.Shred(path); err != nil {
				return err
			}
		}
	}
	return nil
}
