package treasury

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// stationeryNote is the Name of the vault entry whose Notes hold a book's [Stationery] as JSON.
const stationeryNote = "stationery of a book"

// Stationery holds an organisation's own words for its letters and annual report. It is in the vault,
// because a small charity's address is often somebody's home.
type Stationery struct {
	Address   string `json:"address,omitempty"` // It may have several lines.
	Signatory string `json:"signatory,omitempty"`
	Role      string `json:"role,omitempty"`
	Message   string `json:"message,omitempty"` // Annual letters show each line as a paragraph.
	Notes     string `json:"notes,omitempty"`   // The annual report shows each line as a paragraph.
}

// ReadStationery returns a book's stationery. It is empty without the vault.
func ReadStationery(t *Treasury, b *books.BookBalance) (s Stationery, err error) {
	notes, err := t.store().Notes(b, stationeryNote)
	if err != nil || len(notes) == 0 {
		return s, err
	}
	if err := json.Unmarshal([]byte(notes[len(notes)-1].Person.Notes), &s); err != nil {
		return s, fmt.Errorf("read the wording of letters: %w", err)
	}
	return s, nil
}

// SaveStationery replaces a book's stationery.
func SaveStationery(ctx context.Context, t *Treasury, q books.BookQuestion, s Stationery) error {
	b, err := t.Books.Balance(ctx, q, nil)
	if err != nil {
		return err
	}
	old, err := t.store().Notes(b, stationeryNote)
	if err != nil {
		return err
	}
	note, err := bookvault.NewNote(b, stationeryNote, "", s)
	if err != nil {
		return problem.Refuse(problem.ClassBad, "usage", "shorten them, or remove unusual characters", "these texts cannot be stored: %v", err)
	}

	var superseded []uuid.UUID
	for _, e := range old {
		superseded = append(superseded, e.ID)
	}
	return t.store().Replace(ctx, superseded, []vault.Entry{note})
}

// Lines splits texts into lines, trims them, and omits the empty ones.
func Lines(texts ...string) (lines []string) {
	for line := range strings.Lines(strings.Join(texts, "\n")) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// letterContext holds the data that all letters of one book share.
type letterContext struct {
	Letterhead
	Stationery
	party   string                   // the writer's name from set-up
	parties map[ledger.Origin]string // the names of all writers of books
	funds   []books.BookFund
}

func (t *Treasury) letterContext(ctx context.Context, b *books.BookBalance) (c letterContext, err error) {
	listed, err := t.Books.List(ctx, books.ListBooks{}, nil)
	if err != nil {
		return c, err
	}

	c = letterContext{Letterhead: t.Letterhead, parties: map[ledger.Origin]string{}, funds: b.Funds}
	maps.Copy(c.parties, b.FormerNames)
	for _, one := range listed {
		c.parties[one.Writer] = one.Party
	}
	c.party = c.parties[b.Writer]
	c.Stationery, err = ReadStationery(t, b)
	return c, err
}
