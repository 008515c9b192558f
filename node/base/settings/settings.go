// Package settings holds a node's configuration: the table of settings ([Table]) and their sources
// ([Load]), peer lists ([ReadPeers]) and log levels ([Levels]).
//
// This package is internal to pyvnode, and can change with every release.
//
// The table is the single definition of all settings. Configuration keys, environment variables,
// flags and the manual are derived from it. Flags override the environment, which overrides the
// configuration file, which overrides the defaults. Unknown settings are errors and are never
// ignored.
package settings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/record"
)

// Kind is the type of a setting's value.
type Kind int

// The kinds of settings.
const (
	KindPath    Kind = iota // a path; a leading "~/" means the home directory
	KindChoice              // one of Setting.Choices
	KindInteger             // a whole number from Setting.Min to Setting.Max
	KindBool                // true or false
	KindText                // a string that Setting.parse accepts
	KindList                // comma-separated strings that Setting.parse accepts; a JSON array in the file
)

// Setting describes one setting.
type Setting struct {
	Name    string // key in the configuration file
	Kind    Kind
	Default string // empty if the setting may be left unset
	Unset   string // describes the effect of leaving it unset
	Choices []string
	Min     int
	Max     int
	Run     bool   // applies only to a running node, so only "run" has the flag
	Help    string // one line
	Want    string // describes a valid value, for KindText and KindList

	parse func(text string) error    // validates a KindText value or a KindList element
	whole func(texts []string) error // validates a list as a whole; may be nil
}

// Env returns the name of the setting's environment variable.
func (s Setting) Env() string { return EnvPrefix + strings.ToUpper(s.Name) }

// Flag returns the name of the setting's flag on the command line, without the dashes.
func (s Setting) Flag() string { return strings.ReplaceAll(s.Name, "_", "-") }

// Allowed describes the setting's valid values.
func (s Setting) Allowed() string {
	switch s.Kind {
	case KindChoice:
		return strings.Join(s.Choices, " or ")
	case KindInteger:
		return fmt.Sprintf("a whole number from %d to %d", s.Min, s.Max)
	case KindBool:
		return "true or false"
	case KindText:
		return s.Want
	case KindList:
		return s.Want + ", separated by commas"
	}
	return "a path"
}

// DefaultText describes the setting's default.
func (s Setting) DefaultText() string {
	if s.Default == "" {
		return s.Unset
	}
	return "`" + s.Default + "`"
}

// check validates a value for the setting.
func (s Setting) check(value string) error {
	if value == "" && s.Default == "" {
		return nil
	}
	if HasPrivateKey(value) {
		return ErrPrivateKey
	}
	ok := value != ""
	switch s.Kind {
	case KindChoice:
		ok = slices.Contains(s.Choices, value)
	case KindInteger:
		n, err := strconv.Atoi(value)
		ok = err == nil && n >= s.Min && n <= s.Max && strconv.Itoa(n) == value
	case KindBool:
		ok = value == "true" || value == "false"
	case KindText, KindList:
		texts := []string{value}
		if s.Kind == KindList {
			texts = strings.Split(value, listSeparator)
		}
		for _, text := range texts {
			if err := s.parse(text); err != nil {
				return fmt.Errorf("%q is not allowed: want %s: %w", record.Shorten(text), s.Want, err)
			}
		}
		if s.whole != nil {
			if err := s.whole(texts); err != nil {
				return err
			}
		}
	}
	if !ok {
		return fmt.Errorf("%q is not allowed: want %s", record.Shorten(value), s.Allowed())
	}
	return nil
}
