package settings

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
)

// StartedFile is the file in a data directory that records the settings its node was started with.
// The operator's commands need the same settings but run in a different environment from the
// service.
const StartedFile = "started.json"

// started is the content of [StartedFile].
type started struct {
	// Data is the path of the data directory. A copy has another path, and so ignores the file.
	Data   string `json:"data"`
	Config string `json:"config,omitempty"`
	// Settings has the values that came from environment variables and flags, by name.
	Settings map[string]string `json:"settings,omitempty"`
}

// perCommand lists the settings that commands do not inherit from the node. Alone and Confirmations
// are among them because they may be safe for one start and fork the log at another.
var perCommand = []string{Data, Format, Alone, Confirmations}

// KeepStarted records in the data directory that its node was started with these settings.
func (c *Config) KeepStarted() error {
	data, err := filepath.Abs(c.Data())
	if err != nil {
		return err
	}
	s := started{Data: data, Settings: map[string]string{}}
	if c.File != "" {
		if s.Config, err = filepath.Abs(c.File); err != nil {
			return err
		}
	}
	for _, v := range c.values {
		if (v.Source != FromEnvironment && v.Source != FromFlag) || slices.Contains(perCommand, v.Name) {
			continue
		}
		if v.Kind == KindPath && v.Text != "" {
			if v.Text, err = filepath.Abs(v.Text); err != nil {
				return err
			}
		}
		s.Settings[v.Name] = v.Text
	}
	return jsonfile.WriteIndented(filepath.Join(data, StartedFile), s, 0o600)
}

// addStarted fills unset settings with the values that the node was started with. A missing or
// unreadable file is ignored.
func (c *Config) addStarted(home string) error {
	data, err := filepath.Abs(c.Data())
	if err != nil {
		return err
	}
	file := filepath.Join(data, StartedFile)
	var s started
	if _, err := jsonfile.Read(file, MaxFile, &s); err != nil || s.Data != data {
		return nil
	}
	node := defaults()
	if s.Config != "" && s.Config != c.File {
		raw, err := durable.ReadFile(s.Config, MaxFile)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case errors.Is(err, fs.ErrPermission):
			c.Unreachable = unreachable(s.Config, err)
		case err != nil:
			return err
		default:
			if err := node.parse(s.Config, raw); err != nil {
				return err
			}
			if c.File == "" {
				c.File = s.Config
			}
		}
	}
	for i := range c.values {
		v, of := &c.values[i], &node.values[i]
		if text, ok := s.Settings[v.Name]; ok && of.check(text) == nil {
			of.Text, of.Source, of.Where = text, FromNode, file
		}
		if v.Source != FromDefault || of.Source == FromDefault || slices.Contains(perCommand, v.Name) {
			continue
		}
		if of.Kind == KindPath && of.Text != "" {
			if err := of.expand(home); err != nil {
				return err
			}
		}
		*v = *of
	}
	return nil
}
