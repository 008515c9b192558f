package desktop

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
	"pyvnode/node/base/vault"
)

// NewBallot is a single-question ballot to write.
type NewBallot struct {
	Title, UUID, Notes string
	Opens              string   // RFC 3339; the programs show only the date
	Labels             []string // at most [MaxOptions] option labels
}

// Voter is a voter registered at a desk.
type Voter struct {
	ID string // must be a UUID, or pyvvote rejects the vote
	// Person is set if the ballot allows votes to publish names and birth dates. If nil, a number
	// is written instead.
	Person *vault.Person
}

func (v *Voter) name() string {
	if v.Person != nil {
		return v.Person.Name
	}
	return Number(v.ID)
}

// Writer writes files for the desktop programs of one site.
type Writer struct {
	Dir   string    // created if necessary
	Site  uuid.UUID // used as both site and organisation ID
	Force bool      // overwrite existing files
	Now   time.Time
	// Strength is the proof-of-work strength. Zero means the original's default.
	Strength int
}

// MaxOptions is the maximum number of options on a desktop ballot.
const MaxOptions = 8

// Ballots writes ballots.pydb.
func (w *Writer) Ballots(ctx context.Context, ballots ...NewBallot) error {
	return w.write(ctx, BallotsFile, len(ballots), func(i int) (string, *record.Dict, error) {
		d := &ballots[i]
		p := texts("name", d.Title, "dob", originalDate(d.Opens), "uuid", d.UUID, "bguid", w.Site.String(), "bouid", w.Site.String(),
			"now", w.Now.UTC().Format("2006-01-02T15:04:05"), "boper", "pyvnode")
		for n := range MaxOptions {
			label := ""
			if n < len(d.Labels) {
				label = d.Labels[n]
			}
			p.Set(record.Text("can"+strconv.Itoa(n+1)), record.Text(label))
		}
		return d.UUID, p.Set(record.Text("vnotes"), record.Text(d.Notes)), nil
	})
}

// Voters writes voters.pydb, readable only by its owner. progress receives the number of voters
// written.
func (w *Writer) Voters(ctx context.Context, voters []Voter, progress func(done int)) error {
	return w.write(ctx, VotersFile, len(voters), func(i int) (string, *record.Dict, error) {
		progress(i)
		v := &voters[i]
		p := vault.Person{Name: v.name()}
		born := noDate
		if v.Person != nil {
			p = *v.Person
			if p.Born != "" {
				born = originalDate(p.Born)
			}
		}
		return v.ID, texts("name", p.Name, "dob", born, "lob", p.BornIn, "nick", p.Nick, "addr1", p.Address, "addr2", p.Address2, "city", p.City,
			"terr", p.Territory, "zip", p.Zip, "country", p.Country, "phone", p.Phone, "email", p.Email, "phone2", p.Phone2, "email2", p.Email2,
			"notes", p.Notes, "uuid", v.ID, "guid", w.Site.String(), "ouid", w.Site.String(),
			"now", w.Now.UTC().Format("2006-01-02T15:04:05"), "oper", "pyvnode"), nil
	})
}

// texts builds a payload from alternating names and values.
func texts(pairs ...string) *record.Dict {
	d := new(record.Dict).Set(record.Text("Default"), record.Text("None"))
	for i := 0; i < len(pairs); i += 2 {
		d.Set(record.Text(pairs[i]), record.Text(pairs[i+1]))
	}
	return d
}

// write atomically writes a chain file and its index. It removes stale hash indexes, which the
// programs rebuild.
func (w *Writer) write(ctx context.Context, name string, count int, payload func(i int) (header string, p *record.Dict, err error)) (err error) {
	if err := durable.MkdirAll(w.Dir); err != nil {
		return err
	}
	create := durable.CreateNew
	if w.Force {
		create = durable.Create
	}
	path := filepath.Join(w.Dir, name)
	stem := strings.TrimSuffix(path, filepath.Ext(path))
	chain, err := create(path, durable.Private)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, chain.Abort()) }() // does nothing after Commit
	index, err := durable.Create(stem+filepath.Ext(chainfile.IndexName), durable.Private)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, index.Abort()) }()
	out := chainfile.NewWriter(chain, index, nil)
	for i := range count {
		header, p, err := payload(i)
		if err != nil {
			return err
		}
		r, err := record.New(p, w.Now, rand.Reader)
		if err != nil {
			return err
		}
		r.Set(record.KeyHeader, record.Text(header))
		if err := (record.Minter{Strength: w.Strength}).Mint(ctx, r); err != nil {
			return err
		}
		packed, err := record.AppendPack(nil, r.Dict())
		if err != nil {
			return err
		}
		if err := out.Add(header, packed); err != nil {
			return err
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	for _, old := range []string{stem + ".hash.id", stem + ".hash.name"} {
		if err := os.Remove(old); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := index.Commit(); err != nil {
		return err
	}
	return chain.Commit()
}
