package registry

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/problem"
)

// cardsDir is the subdirectory of the data directory for cards generated in the console. It has one
// directory per ballot.
const cardsDir = "cards"

// ownSheet is the name prefix of files that hold a single voter's card.
const ownSheet = "card-"

// CardFiles is a directory of a ballot's cards and letters. Anyone who reads them can vote as those
// voters. The console of earlier releases kept them in the data directory; see [MigrateCardFiles].
type CardFiles struct{ Dir string }

// CardFilesOf returns a ballot's card files.
func CardFilesOf(data string, ballot record.ContentID) CardFiles {
	return CardFiles{filepath.Join(data, cardsDir, ballot.String())}
}

// movedDir is the directory with the cards and letters of voters who were moved.
const movedDir = "moved"

// Moved is the directory for the cards and letters of voters who are moved.
func (c CardFiles) Moved() string { return filepath.Join(c.Dir, movedDir) }

// List returns the names of the files; none if there are no cards.
func (c CardFiles) List() (names []string, err error) {
	for _, under := range []string{"", movedDir + "/"} {
		all, err := os.ReadDir(filepath.Join(c.Dir, under))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, e := range all {
			if ext := filepath.Ext(e.Name()); e.Type().IsRegular() && (ext == ".csv" || ext == ".html") {
				names = append(names, under+e.Name())
			}
		}
	}
	return names, nil
}

// Read returns the content of a file that [CardFiles.List] names.
func (c CardFiles) Read(name string) ([]byte, error) {
	names, err := c.List()
	if err != nil {
		return nil, err
	}
	if slices.Contains(names, name) {
		return durable.ReadFile(filepath.Join(c.Dir, name), maxCards)
	}
	return nil, problem.Refuse(problem.ClassNotFound, "not-found", "they were removed when the voters had them; anybody who needs a card gets a new one", "there is no such file of cards")
}

// Count returns how many cards and letters there are in the files.
func (c CardFiles) Count() (n int, err error) {
	names, err := c.List()
	for _, name := range names {
		switch {
		case strings.HasPrefix(name, ownSheet):
			n++
		case strings.HasSuffix(name, ".csv"):
			raw, err := c.Read(name)
			if err != nil {
				return 0, err
			}
			all, err := cards.Read(raw)
			if err != nil {
				return 0, err
			}
			n += len(all)
		}
	}
	return n, err
}

// Remove deletes all the files.
func (c CardFiles) Remove() error { return os.RemoveAll(c.Dir) }
