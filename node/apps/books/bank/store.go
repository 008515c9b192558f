package bank

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"

	"pyvnode/ledger/durable/jsonfile"
)

// MappingsFile is the file in a data directory that stores the mappings, by the account's stable
// ID.
const MappingsFile = "statements.json"

const (
	maxMappings = 1 << 20 // in bytes
	// maxChanges is the number of imports per account whose answers can be undone.
	maxChanges = 12
)

// storedMapping is an entry of [MappingsFile].
type storedMapping struct {
	Mapping
	// Details holds the detail columns, which release 0.2.0 would reject in Columns.
	Details map[string]Column `json:"details,omitempty"`
	Changes []change          `json:"changes,omitempty"` // oldest first
}

// change records an account's mapping before an import changed it.
type change struct {
	Import string  `json:"import"`
	Before Mapping `json:"before"`
}

// Mappings loads the mappings stored in a data directory.
func Mappings(dir string) (map[string]Mapping, error) {
	stored, err := readMappings(dir)
	all := map[string]Mapping{}
	for account, s := range stored {
		all[account] = s.Mapping
	}
	return all, err
}

// Keep stores the mapping with which an import read an account's statement, and removes those under
// the account's aliases.
func Keep(dir, account, importID string, m Mapping, aliases ...string) error {
	all, err := readMappings(dir)
	if err != nil {
		return err
	}
	m.Columns, m.Layouts = withBalance(m.Columns), slices.Clone(m.Layouts)
	for i := range m.Layouts {
		m.Layouts[i].Columns = withBalance(m.Layouts[i].Columns)
	}
	s := all[account]
	for _, alias := range aliases {
		if later, ok := all[alias]; ok {
			s = later
		}
		delete(all, alias)
	}
	before, errBefore := json.Marshal(s.Mapping)
	after, errAfter := json.Marshal(m)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return err
	}
	if !bytes.Equal(before, after) {
		s.Changes = append(s.Changes[max(0, len(s.Changes)+1-maxChanges):], change{importID, s.Mapping})
	}
	s.Mapping = m
	all[account] = s
	return writeMappings(dir, all)
}

// withBalance drops the answer to ignore the balance, which applies to one file only.
func withBalance(columns map[string]Column) map[string]Column {
	columns = maps.Clone(columns)
	maps.DeleteFunc(columns, func(heading string, c Column) bool { return c == Ignore && known()[key(heading)] == Balance })
	return columns
}

// Forget undoes an import's changes to its account's mapping. The answers of later imports stay.
func Forget(dir, importID string) error {
	all, err := readMappings(dir)
	if err != nil || len(all) == 0 {
		return err
	}
	for account, s := range all {
		for i := len(s.Changes) - 1; i >= 0; i-- {
			if s.Changes[i].Import != importID {
				continue
			}
			before := s.Changes[i].Before
			s.Changes = slices.Delete(s.Changes, i, i+1)
			var later []*Mapping
			for n := i; n < len(s.Changes); n++ {
				later = append(later, &s.Changes[n].Before)
			}
			later = append(later, &s.Mapping)
			after := *later[0]
			for _, m := range later {
				*m = before.With(m.since(after))
			}
		}
		all[account] = s
	}
	return writeMappings(dir, all)
}

// since returns the answers in m that differ from those in old.
func (m Mapping) since(old Mapping) Mapping {
	return Mapping{
		Columns:     changedEntries(old.Columns, m.Columns),
		Transfers:   changedEntries(old.Transfers, m.Transfers),
		Marks:       changedEntries(old.Marks, m.Marks),
		Types:       changedEntries(old.Types, m.Types),
		Fees:        added(old.Fees, m.Fees),
		Layouts:     added(old.Layouts, m.Layouts),
		Encoding:    changed(old.Encoding, m.Encoding),
		Dates:       changed(old.Dates, m.Dates),
		Decimal:     changed(old.Decimal, m.Decimal),
		Out:         changed(old.Out, m.Out),
		Assumed:     changed(old.Assumed, m.Assumed),
		Number:      changed(old.Number, m.Number),
		LastAccount: changed(old.LastAccount, m.LastAccount),
		Sheet:       changed(old.Sheet, m.Sheet),
	}
}

func changed[T ~string](old, now T) T {
	if now == old {
		return ""
	}
	return now
}

func changedEntries[V comparable](old, now map[string]V) map[string]V {
	now = maps.Clone(now)
	maps.DeleteFunc(now, func(name string, value V) bool {
		was, ok := old[name]
		return ok && was == value
	})
	return now
}

func added[T any](old, now []T) []T {
	return slices.DeleteFunc(slices.Clone(now), func(item T) bool {
		return slices.ContainsFunc(old, func(was T) bool { return reflect.DeepEqual(was, item) })
	})
}

func readMappings(dir string) (map[string]storedMapping, error) {
	var stored map[string]storedMapping
	_, err := jsonfile.Read(filepath.Join(dir, MappingsFile), maxMappings, &stored)

	all := map[string]storedMapping{}
	for account, s := range stored {
		if len(s.Details) > 0 {
			s.Columns = merge(s.Details, s.Columns)
		}
		all[account] = s
	}
	return all, err
}

func writeMappings(dir string, all map[string]storedMapping) error {
	for account, s := range all {
		s.Columns, s.Details = maps.Clone(s.Columns), maps.Clone(s.Columns)
		maps.DeleteFunc(s.Columns, func(_ string, c Column) bool { return isDetail(c) })
		maps.DeleteFunc(s.Details, func(_ string, c Column) bool { return !isDetail(c) })
		all[account] = s
	}

	// A file over the limit could not be read again. The writer adds a newline.
	raw, err := json.Marshal(all)
	if err != nil {
		return err
	}
	if len(raw)+1 > maxMappings {
		return fmt.Errorf("%s would have more than %d bytes", MappingsFile, maxMappings)
	}
	return jsonfile.Write(filepath.Join(dir, MappingsFile), json.RawMessage(raw), 0o600)
}
