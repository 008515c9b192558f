package registry

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Codes returns the cards in all the files, including those that have been replaced since.
func (c CardFiles) Codes() (all []cards.Held, err error) {
	names, err := c.List()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !strings.HasSuffix(name, ".csv") && !strings.HasPrefix(name, ownSheet) {
			continue // other sheets repeat a table
		}
		some, err := ReadCodes(filepath.Join(c.Dir, name))
		if err != nil && !errors.Is(err, cards.ErrNoSource) {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// ReadCodes returns the cards in a table of cards or a file of sheets.
func ReadCodes(path string) (all []cards.Held, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	read := cards.ReadFrom
	if filepath.Ext(path) == ".html" {
		read = readSheets
	}
	if all, err = read(file); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

func readSheets(file io.Reader) ([]cards.Held, error) {
	raw, err := sheet.ReadAll(file, int64(sheet.CommandLimit))
	if err != nil {
		return nil, err
	}
	return cards.ReadSheets(raw)
}

// printedFile records the voting page that was on the cards when they were last printed.
const printedFile = "printed"

// SetPrinted records that the cards were printed with the given page.
func (c CardFiles) SetPrinted(page string) error {
	if err := durable.MkdirAll(c.Dir); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(c.Dir, WrittenCards)); err != nil { // they are superseded
		return err
	}
	return durable.WriteFile(filepath.Join(c.Dir, printedFile), []byte(page), 0o600)
}

// Printed returns the page that was on the cards when they were last printed, and whether they were.
func (c CardFiles) Printed() (page string, printed bool) {
	raw, err := durable.ReadFile(filepath.Join(c.Dir, printedFile), 1<<12)
	return string(raw), !errors.Is(err, fs.ErrNotExist)
}

// Printout holds the cards and letters of a ballot's current voters.
type Printout struct {
	Ballot ballots.BallotName `json:"ballot"`
	Page   string             `json:"page,omitempty"` // the voting page that they lead to
	Cards  int                `json:"cards"`
	// Missing counts the voters whose code is not available: its file was removed, or they made their
	// own card.
	Missing int      `json:"missing"`
	Files   []string `json:"files,omitempty"`

	About  *cards.About  `json:"-"`
	Voters []cards.Voter `json:"-"` // sorted by name
}

// Reprint makes cards again from their codes, with the ballot's current wording and the registry's
// page. It skips codes that match no active registration, and writes nothing to the ledger.
func (r *Registry) Reprint(ctx context.Context, ballot string, held []cards.Held, p problem.Progress) (*Printout, error) {
	if err := r.verifyPage(ctx); err != nil {
		return nil, err
	}
	if r.Vault == nil {
		return nil, vault.ErrLocked
	}
	b, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot}, p)
	if err != nil {
		return nil, err
	}
	out := &Printout{Ballot: b.BallotName, Page: r.Page, About: r.about(b)}
	byVoter := map[string][]cards.Held{}
	for _, h := range held {
		byVoter[h.VoterID] = append(byVoter[h.VoterID], h)
	}
	err = r.EachVoter(ctx, OfVoters{Ballot: b.ID.String()}, p, func(v *NamedVoter) {
		if v.Stands == election.ActionWithdraw {
			return
		}
		if card, ok := currentCard(out.About, v, byVoter[v.VoterID]); ok {
			out.Voters = append(out.Voters, card)
		} else {
			out.Missing++
		}
	})
	if err != nil {
		return nil, err
	}
	sortByName(out.Voters, func(v cards.Voter) *vault.Person { return &v.Person })
	out.Cards = len(out.Voters)
	return out, r.sayProxies(ctx, b, out.Voters, nil, p)
}

// currentCard returns the card or letter that matches a voter's registration.
func currentCard(about *cards.About, v *NamedVoter, held []cards.Held) (card cards.Voter, ok bool) {
	card = cards.Voter{VoterID: v.VoterID, Weight: v.Weight}
	if v.Person != nil {
		card.Person, card.Entry = *v.Person, *v.Entry
	}
	for _, h := range held {
		card.Language = cmp.Or(h.Language, card.Language)
	}
	if v.Card == nil {
		card.Desk = v.By
		return card, true
	}
	for _, h := range held {
		if card.Code, card.Ballot = h.Code, h.Ballot; !h.Code.IsZero() && about.CardKey(&card) == *v.Card {
			return card, true
		}
	}
	// A voter who was registered with their own key is listed without a code.
	card.Code, card.Key = election.Code{}, *v.Card
	return card, slices.ContainsFunc(held, func(h cards.Held) bool { return h.Key == card.Key || (h.Code.IsZero() && len(v.FormerCards) == 0) })
}

// Keep removes the voters for whom keep returns false.
func (p *Printout) Keep(keep func(*cards.Voter) bool) {
	p.Voters = slices.DeleteFunc(p.Voters, func(v cards.Voter) bool { return !keep(&v) })
	p.Cards = len(p.Voters)
}

// MaxSheets is the number of voters in a part of a [Printout].
const MaxSheets = perFile

// Parts splits the voters into as many as a browser can print at once.
func (p *Printout) Parts() [][]cards.Voter { return slices.Collect(slices.Chunk(p.Voters, MaxSheets)) }

// Write saves the table and the sheets in dir, readable only by the owner. It refuses to replace a
// file, which may hold the only copy of a code.
func (p *Printout) Write(dir string, layout cards.Layout) error {
	if names, err := (CardFiles{dir}).List(); err != nil || len(names) > 0 {
		return cmp.Or(err, error(problem.Refuse(problem.ClassUsage, "exists", "name a new directory", "%s already has files of cards", dir)))
	}
	save := func(name string, write func(*bytes.Buffer) error) error {
		var out bytes.Buffer
		if err := write(&out); err != nil {
			return err
		}
		p.Files = append(p.Files, filepath.Join(dir, name))
		return durable.WriteFile(filepath.Join(dir, name), out.Bytes(), 0o600)
	}
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	err := save(cardsFile, func(out *bytes.Buffer) error { return cards.Write(out, p.About, p.Voters) })
	for i, part := range p.Parts() {
		if err == nil {
			err = save(fmt.Sprintf(sheetsFile, i+1), func(out *bytes.Buffer) error { return layout.Write(out, p.About, part) })
		}
	}
	return err
}
