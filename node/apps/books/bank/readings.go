package bank

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"

	"pyvnode/ledger/durable"
)

// Readings is everything that a data directory remembers about reading statements.
type Readings struct {
	Mappings map[string]Mapping `json:"mappings,omitempty"` // by account ID
	Profiles map[string][]byte  `json:"profiles,omitempty"` // by file name
}

// LoadReadings returns the readings of a data directory. It omits empty mappings.
func LoadReadings(dir string) (Readings, error) {
	var r Readings
	all, err := Mappings(dir)
	if err != nil {
		return r, err
	}
	maps.DeleteFunc(all, func(_ string, m Mapping) bool { return reflect.ValueOf(m).IsZero() })
	if len(all) > 0 {
		r.Mappings = all
	}

	profiles := filepath.Join(dir, ProfilesDir)
	names, err := fs.Glob(os.DirFS(profiles), "*.json")
	if len(names) == 0 {
		return r, err
	}
	r.Profiles = map[string][]byte{}
	for _, name := range names {
		if r.Profiles[name], err = durable.ReadFile(filepath.Join(profiles, name), maxProfile); err != nil {
			return r, err
		}
	}
	return r, nil
}

// AddTo stores the readings in a data directory, whose own answers and profiles take precedence.
func (r Readings) AddTo(dir string) error {
	for name := range r.Profiles {
		if !filepath.IsLocal(name) || filepath.Base(name) != name || filepath.Ext(name) != ".json" {
			return fmt.Errorf("invalid file name of a statement profile: %.80q", name)
		}
	}
	all, err := readMappings(dir)
	if err != nil {
		return err
	}
	for account, m := range r.Mappings {
		all[account] = storedMapping{Mapping: m.With(all[account].Mapping)}
	}
	if err := writeMappings(dir, all); err != nil {
		return err
	}

	for name, content := range r.Profiles {
		file := filepath.Join(dir, ProfilesDir, name)
		if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := durable.MkdirAll(filepath.Dir(file)); err != nil {
			return err
		}
		if err := durable.WriteFile(file, content, 0o600); err != nil {
			return err
		}
	}
	return nil
}
