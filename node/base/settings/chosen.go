package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
)

// ChosenFile is the file in a data directory that stores the settings chosen in the console. It has
// the format of a configuration file, and all other sources override it.
const ChosenFile = "chosen.json"

// choosable are the settings that can be chosen in the console.
var choosable = []string{Listen, Announce, Relays, PublicAddress, WebPublicListen, WebCastListen, WebCastURL, BackupDir, BackupRecipients}

// Choose saves settings chosen in the console, merging them with earlier choices. They take effect
// at the next start. An empty value removes a choice.
func Choose(dir string, chosen map[string]string) error {
	file := filepath.Join(dir, ChosenFile)
	c, err := readChosen(file)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(chosen)) {
		if !slices.Contains(choosable, name) {
			return fmt.Errorf("%s cannot be set in the console", name)
		}
		v := &c.values[slices.IndexFunc(c.values, func(v Value) bool { return v.Name == name })]
		if chosen[name] == "" {
			v.Source = FromDefault
		} else if err := v.set(chosen[name], FromConsole, file); err != nil {
			return err
		}
	}
	all := map[string]any{}
	for _, v := range c.values {
		switch {
		case v.Source == FromDefault:
		case v.Kind == KindList:
			all[v.Name] = v.List()
		default:
			all[v.Name] = v.Text
		}
	}
	return jsonfile.WriteIndented(file, all, 0o600)
}

// CheckChosen reports damage to the [ChosenFile] at path.
func CheckChosen(path string) error {
	_, err := readChosen(path)
	return err
}

func readChosen(file string) (*Config, error) {
	c := defaults()
	raw, err := durable.ReadFile(file, MaxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err == nil {
		err = c.parse(file, raw)
	}
	if listen := &c.values[slices.IndexFunc(c.values, func(v Value) bool { return v.Name == Listen })]; err == nil && listen.Text == listenIPv4 {
		err = listen.set(ListenEverywhere, FromConsole, file)
	}
	return c, err
}

// addChosen applies the console's choices to settings that no other source has set.
func (c *Config) addChosen() error {
	chosen, err := readChosen(filepath.Join(c.Data(), ChosenFile))
	if errors.As(err, new(*fs.PathError)) {
		return nil // another user's node or a missing directory, which is reported elsewhere
	}
	if err != nil {
		return err
	}
	for i := range c.values {
		if v, of := &c.values[i], &chosen.values[i]; v.Source == FromDefault && of.Source != FromDefault && slices.Contains(choosable, v.Name) {
			*v = *of
			v.Source = FromConsole
		}
	}
	return nil
}

// Explicit reports whether the operator set a value outside the console, in which case no fallback
// may replace it.
func (c *Config) Explicit(name string) bool {
	source := c.value(name).Source
	return source != FromDefault && source != FromConsole
}
