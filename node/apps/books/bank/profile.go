package bank

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// ProfilesDir is the directory in a data directory that holds the user's own profiles.
const ProfilesDir = "statement-profiles"

const maxProfile = 1 << 20 // in bytes

// profile describes the export of one payment service or bank. docs/reference/statements.md explains the
// fields to users.
type profile struct {
	Name string `json:"name"`
	// Match lists the headings that a file must have. "|" separates alternatives.
	Match []string `json:"match"`
	// Columns lists the headings of each meaning. Those of a meaning that cannot repeat are
	// alternatives, in order of preference. Meanings that are missing here use the known headings.
	Columns  map[Column][]string `json:"columns"`
	Out      string              `json:"out"` // See [Mapping.Out].
	Dates    sheet.DateOrder     `json:"dates"`
	Cents    bool                `json:"cents"`    // Amounts are in cents, if the currency has them.
	Net      bool                `json:"net"`      // In and out are net of fees, and a negative fee is a credit.
	Accounts bool                `json:"accounts"` // A file can hold several accounts.
	Booked   []string            `json:"booked"`   // Rows with these statuses moved money.
	Skipped  []string            `json:"skipped"`  // Rows with these statuses moved no money.
	Frame    []string            `json:"frame"`    // Rows that begin with these cells are not transactions.
	Notes    map[string]string   `json:"notes"`    // Notes maps a row type to a word for the description.

	Hundredths bool              `json:"hundredths"` // It is like Cents, also for currencies without decimals.
	Provider   string            `json:"provider"`   // Provider selects row types from types.txt.
	Types      map[string]string `json:"types"`      // Types maps further row types to their kinds.
	Kind       string            `json:"kind"`       // Kind is the kind of all other rows.
	Flags      []flag            `json:"flags"`
	Swapped    []string          `json:"swapped"`   // Rows of these types have payer and payee swapped.
	MoreFees   bool              `json:"more_fees"` // The net amount can be after fees that have no column.
	LateFees   bool              `json:"late_fees"` // A row's balance may not include its fee yet.

	// Sample is an invented file with the lines that it must yield. The tests check both.
	Sample struct {
		Asset book.Asset `json:"asset"`
		File  []string   `json:"file"`
		Lines []string   `json:"lines"`
	} `json:"sample"`

	own bool // The profile is from the user's directory.
}

// flag is a column that changes a payment's kind unless it is empty, zero or one of Except.
type flag struct {
	Heading string   `json:"heading"`
	Except  []string `json:"except"`
	Kind    string   `json:"kind"`
	Why     string   `json:"why"` // See [Line.Why].

	column int
}

func (p *profile) hasTypes() bool { return p.Provider != "" || len(p.Types) > 0 }

// typed returns the profile that gives the rows' types and details. A near match suffices, since
// those change no amount.
func (r *parser) typed() *profile {
	if r.near != nil && r.near.Provider != cardTypes {
		return r.near
	}
	return r.profile
}

//go:embed profiles/*.json
var profileFiles embed.FS

var builtInProfiles = sync.OnceValues(func() ([]*profile, error) { return readProfiles(profileFiles, "profiles") })

// loadProfiles returns the user's profiles in dir, followed by the built-in ones.
func loadProfiles(dir string) ([]*profile, error) {
	all, err := builtInProfiles()
	if err != nil || dir == "" {
		return all, err
	}
	own, err := readProfiles(os.DirFS(dir), ".")
	for _, p := range own {
		p.own = true
	}
	return append(own, all...), err
}

func readProfiles(files fs.FS, dir string) ([]*profile, error) {
	names, err := fs.Glob(files, path.Join(dir, "*.json"))
	if err != nil {
		return nil, err
	}
	var all []*profile
	for _, name := range names {
		p, err := readProfile(files, name)
		if err != nil {
			return nil, sheet.Unreadable(fmt.Sprintf("the profile %s is invalid: %v", name, err), "correct it, or remove it from "+ProfilesDir)
		}
		all = append(all, p)
	}
	return all, nil
}

func readProfile(files fs.FS, name string) (*profile, error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	raw, err := sheet.ReadAll(f, maxProfile)
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	p := new(profile)
	d := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(raw, []byte(sheet.Mark))))
	d.DisallowUnknownFields()
	if err := d.Decode(p); err != nil {
		return nil, err
	}
	if p.Name = shorten(p.Name); p.Name == "" || len(p.Match) == 0 {
		return nil, errors.New(`"name" and "match" are required`)
	}
	for c := range p.Columns {
		if !slices.Contains(Columns, c) {
			return nil, fmt.Errorf("unknown column %q; there are: %s", c, ColumnNames())
		}
	}
	if p.Provider != "" && providerTypes()[p.Provider] == nil {
		return nil, fmt.Errorf("unknown provider %q", p.Provider)
	}
	for _, f := range append([]flag{{Kind: cmp.Or(p.Kind, KindPayment)}}, p.Flags...) {
		if f.Kind == KindNone || !slices.Contains(Kinds, f.Kind) {
			return nil, fmt.Errorf("%q is not a kind of line", f.Kind)
		}
	}
	p.Notes, p.Types = byKey(p.Notes), byKey(p.Types)
	return p, (&Mapping{Dates: p.Dates, Types: p.Types}).Check()
}

// matchProfile returns the profile for a row of headings, or the zero profile. The user's profiles
// take precedence, and then the one that requires the most headings.
func matchProfile(profiles []*profile, headings []string) *profile {
	isMissing := missingFrom(headings)
	best := new(profile)
	for _, p := range profiles {
		isOutranked := best.own && !p.own
		if len(p.Match) > len(best.Match) && !isOutranked && !slices.ContainsFunc(p.Match, isMissing) {
			best = p
		}
	}
	return best
}

// missingFrom returns a test for the entries of [profile.Match] that the headings lack.
func missingFrom(headings []string) func(wanted string) bool {
	present := map[string]bool{}
	for _, heading := range headings {
		present[key(heading)] = true
	}
	return func(wanted string) bool {
		return !slices.ContainsFunc(strings.Split(wanted, "|"), func(heading string) bool { return present[key(heading)] })
	}
}

// nearProfile returns the profile that a file nearly matches, and the headings that the file lacks.
// It may lack one heading, or up to a third of them, and must have at least one that is
// distinctive.
func nearProfile(profiles []*profile, headings []string) (best *profile, lacks []string) {
	isMissing, most := missingFrom(headings), 0
	for _, p := range profiles {
		var missing []string
		distinctive := 0
		for _, wanted := range p.Match {
			if name, _, _ := strings.Cut(wanted, "|"); isMissing(wanted) {
				missing = append(missing, name)
			} else if isDistinctive(name) {
				distinctive++
			}
		}
		if found := len(p.Match) - len(missing); distinctive > 0 && len(missing) <= max(1, len(p.Match)/3) && found > most {
			best, lacks, most = p, missing, found
		}
	}
	return best, lacks
}

// isDistinctive reports whether a heading suggests a particular provider, rather than any bank.
func isDistinctive(heading string) bool {
	k := key(heading)
	if known()[k] != "" || k == "id" || ownNumber()[k] {
		return false
	}
	return knownDetails()[k] == "" || k == "timezone"
}

// assign gives the profile's meanings to the columns that have none, and marks them as taken.
func (p *profile) assign(headings []string, columns []Column, taken map[Column]bool) {
	for _, c := range slices.Sorted(maps.Keys(p.Columns)) {
		if isDetail(c) {
			continue
		}
		adds := repeats(c) || c == Fee
		for _, heading := range p.Columns[c] {
			if taken[c] && !adds {
				break
			}
			wanted := key(heading)
			i := slices.IndexFunc(headings, func(h string) bool { return key(h) == wanted })
			if i >= 0 && columns[i] == "" {
				columns[i], taken[c] = c, true
			}
		}
		taken[c] = true
	}
}

// isFrame reports whether a row belongs to the report around the transactions.
func (p *profile) isFrame(of *row) bool {
	return slices.ContainsFunc(p.Frame, func(first string) bool { return strings.EqualFold(first, shown(of.at(0))) })
}
