package letters

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// StationeryNote is the Name of the vault entry whose Notes hold a book's [Stationery] as JSON.
const StationeryNote = "stationery of a book"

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
func ReadStationery(v bookvault.Reader, b *books.BookBalance) (s Stationery, err error) {
	notes, err := v.Notes(b, StationeryNote)
	if err != nil || len(notes) == 0 {
		return s, err
	}
	if err := json.Unmarshal([]byte(notes[len(notes)-1].Person.Notes), &s); err != nil {
		return s, fmt.Errorf("read the wording of letters: %w", err)
	}
	return s, nil
}

// SaveStationery replaces a book's stationery.
func SaveStationery(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion, s Stationery) error {
	b, err := from.Balance(ctx, q, nil)
	if err != nil {
		return err
	}
	old, err := v.Notes(b, StationeryNote)
	if err != nil {
		return err
	}
	note, err := bookvault.NewNote(b, StationeryNote, "", s)
	if err != nil {
		return problem.Refuse(problem.ClassBad, "usage", "shorten them, or remove unusual characters", "these texts cannot be stored: %v", err)
	}

	var superseded []uuid.UUID
	for _, e := range old {
		superseded = append(superseded, e.ID)
	}
	return v.Replace(ctx, superseded, []vault.Entry{note})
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
