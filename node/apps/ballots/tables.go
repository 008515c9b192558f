package ballots

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Tables are the files that [WriteTables] writes, each as CSV and as JSON.
const (
	ResultsTable       = "results"
	EventsTable        = "events"
	ParticipationTable = "participation"
)

// WriteTables exports a ballot's result, events and participation to dir as CSV (see package sheet)
// and JSON, and returns the paths. It overwrites files only if force is set.
func WriteTables(ctx context.Context, e Reader, q BallotQuestion, dir string, force bool, p problem.Progress) ([]string, error) {
	names := []string{ResultsTable, EventsTable, ParticipationTable}
	for _, name := range names {
		if err := Vacant(force, dir, name+".csv", name+".json"); err != nil {
			return nil, err
		}
	}
	tables := map[string]*BallotTable{}
	for _, name := range names {
		var err error
		if tables[name], err = NewBallotTable(ctx, e, q, name, p); err != nil {
			return nil, err
		}
	}
	if err := durable.MkdirAll(dir); err != nil {
		return nil, err
	}
	var written []string
	for name, table := range tables {
		for ext, write := range map[string]func(io.Writer) error{".csv": table.CSV, ".json": table.JSON} {
			path := filepath.Join(dir, name+ext)
			if err := writeWhole(path, force, write); err != nil {
				return written, err
			}
			written = append(written, path)
		}
	}
	slices.Sort(written)
	return written, nil
}

// BallotTable is one of the tables about a ballot.
type BallotTable struct {
	CSV  func(io.Writer) error // writes the table for spreadsheets
	rows any
}

// NewBallotTable builds the named table: [ResultsTable], [EventsTable] or [ParticipationTable].
func NewBallotTable(ctx context.Context, e Reader, q BallotQuestion, name string, p problem.Progress) (*BallotTable, error) {
	switch name {
	case ResultsTable:
		t, err := e.Tally(ctx, TallyQuestion{BallotQuestion: q}, p)
		return &BallotTable{func(w io.Writer) error { return writeResults(w, t, true) }, t}, err
	case EventsTable:
		events, err := ListEvents(ctx, e, q, p)
		if err != nil {
			return nil, err
		}
		status, err := e.Status(ctx, BallotQuestion{Ballot: q.Ballot}, p)
		return &BallotTable{func(w io.Writer) error { return writeEvents(w, events, status.Sealed != nil) }, events}, err
	case ParticipationTable:
		voters, err := Participation(ctx, e, q, p)
		return &BallotTable{func(w io.Writer) error { return writeParticipation(w, voters) }, voters}, err
	}
	return nil, problem.Refuse(problem.ClassNotFound, "not-found", "there are results, events and participation", "there is no table %q", record.Shorten(name))
}

// WithholdsTotals reports whether pages omit the totals, because the ballot is an item of a meeting
// that has not closed. They would sway the members who have yet to vote.
func (t *Tally) WithholdsTotals() bool { return t.ItemOf != nil && t.Phase != election.PhaseClosed }

// WithoutTotals makes the CSV form omit all choices and totals; see [Tally.WithholdsTotals].
func (t *BallotTable) WithoutTotals() {
	switch rows := t.rows.(type) {
	case *Tally:
		t.CSV = func(w io.Writer) error { return writeResults(w, rows, false) }
	case []*ToldEvent:
		for _, e := range rows {
			e.Chosen = ""
		}
	}
}

// JSON writes the table as JSON.
func (t *BallotTable) JSON(to io.Writer) error {
	enc := json.NewEncoder(to)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", " ")
	return enc.Encode(t.rows)
}

// Vacant returns a refusal if any of the named files exists, unless force is set.
func Vacant(force bool, dir string, names ...string) error {
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Lstat(path); err == nil && !force {
			return problem.Refuse(problem.ClassFailure, "file-exists", "choose another directory, or replace it", "%s exists", path).Try(problem.GiveOption, "force")
		}
	}
	return nil
}

// writeWhole writes a file atomically. [WritePrivate] does the same, but makes it readable only by
// its owner.
func writeWhole(path string, force bool, write func(io.Writer) error) error {
	return writeFile(path, force, durable.Readable, write)
}

func WritePrivate(path string, force bool, write func(io.Writer) error) error {
	return writeFile(path, force, durable.Private, write)
}

func writeFile(path string, force bool, perm fs.FileMode, write func(io.Writer) error) error {
	create := durable.CreateNew
	if force {
		create = durable.Create
	}
	f, err := create(path, perm)
	if err != nil {
		return err
	}
	if err := write(f); err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}

// writeEvents writes every event with its verdict. Secret votes show their trackers instead of
// choices.
func writeEvents(to io.Writer, events []*ToldEvent, secret bool) error {
	chosen := "chosen"
	if secret {
		chosen = "tracker"
	}
	w, err := sheet.New(to, "event", "class", "reason", "meaning", "action", "voter", chosen, "text", "number", "time (UTC)", "log", "entry", "registration")
	if err != nil {
		return err
	}
	for _, e := range events {
		var log, entry, number, reg string
		if e.At != nil {
			log, entry = e.At.Origin.String(), strconv.FormatUint(e.At.Seq, 10)
		}
		if e.N > 0 {
			number = strconv.FormatUint(e.N, 10)
		}
		if e.Reg != nil {
			reg = e.Reg.String()
		}
		if err := w.Row(e.Event.String(), string(e.Class), string(e.Reason), e.Words, string(e.Action), e.Voter, cmp.Or(e.Tracker, e.Chosen), e.Text, number, e.Time.Cell(), log, entry, reg); err != nil {
			return err
		}
	}
	return w.Flush()
}

// writeParticipation writes who took part, without their choices.
func writeParticipation(to io.Writer, voters []Participant) error {
	w, err := sheet.New(to, "voter", "took part", "votes by", "weight", "voters", "registration")
	if err != nil {
		return err
	}
	for i := range voters {
		v := &voters[i]
		by := "card"
		if v.Desk != nil {
			by = v.Desk.String()
		}
		if err := w.Row(v.VoterID, string(v.Took), by, strconv.FormatInt(v.Weight, 10), string(v.Class), v.Reg.String()); err != nil {
			return err
		}
	}
	return w.Flush()
}
