package settings

import (
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"filippo.io/age"
)

// Value is the value of a setting and where it came from.
type Value struct {
	Setting
	Text   string
	Source Source
	Where  string // the file, variable or flag; empty for a default
}

// listSeparator separates the elements of a [KindList].
const listSeparator = ","

// List returns the elements of a [KindList].
func (v Value) List() []string {
	if v.Text == "" {
		return []string{}
	}
	return strings.Split(v.Text, listSeparator)
}

// Source identifies where a value came from.
type Source string

// The sources of values, in increasing order of precedence.
const (
	FromDefault     Source = "default"
	FromConsole     Source = "console" // see [ChosenFile]
	FromNode        Source = "node"    // variables and flags that the node was started with; see [StartedFile]
	FromFile        Source = "file"
	FromEnvironment Source = "environment"
	FromFlag        Source = "flag"
)

// Config holds a value for every setting.
type Config struct {
	File string // the configuration file that was read; empty when there is none
	// Unreachable says why a configuration file that may exist was not read. It names the file, and is
	// usually nil.
	Unreachable error

	values []Value
	noData error // set if there is no data directory

	peerList PeerList // see [Config.PeerList]
}

// Values returns all settings with their values, in the order of the table.
func (c *Config) Values() []Value { return slices.Clone(c.values) }

func (c *Config) value(name string) Value {
	return c.values[slices.IndexFunc(c.values, func(v Value) bool { return v.Name == name })]
}

// Text returns the value of a setting as text, or "" if it is unset. name must be in the table.
func (c *Config) Text(name string) string { return c.value(name).Text }

// Bool returns the value of a boolean setting.
func (c *Config) Bool(name string) bool { return c.Text(name) == "true" }

// Int returns the value of an integer setting.
func (c *Config) Int(name string) int {
	n, _ := strconv.Atoi(c.Text(name)) // validated when it was set
	return n
}

// List returns the elements of a list setting.
func (c *Config) List(name string) []string { return c.value(name).List() }

// Given reports whether a setting's value comes from a source other than the default.
func (c *Config) Given(name string) bool { return c.value(name).Source != FromDefault }

// Source returns where a setting's value comes from.
func (c *Config) Source(name string) Source { return c.value(name).Source }

// UnreachableHint is the advice for [Config.Unreachable].
const UnreachableHint = "let the node's user read the file and open the directories above it. " +
	"If there is no such file, set XDG_CONFIG_HOME to a directory that this user can open"

// CheckReachable returns an [*Error] if a configuration file may exist, but was not read. A node must not run without
// that file, which may turn off a port or turn on backups.
func (c *Config) CheckReachable() error {
	if c.Unreachable == nil {
		return nil
	}
	return &Error{Where: "the configuration file cannot be reached", Detail: c.Unreachable.Error(), Hint: UnreachableHint}
}

// ChangedSince returns the names of the settings whose values differ from those in old.
func (c *Config) ChangedSince(old *Config) (names []string) {
	for _, v := range c.values {
		if v.Text != old.Text(v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}

// DataError returns an error if there is no data directory, because none was given and the user has
// no home directory for the default.
func (c *Config) DataError() error { return c.noData }

// Data returns the data directory. It is empty if [Config.DataError] returns an error.
func (c *Config) Data() string { return c.Text(Data) }

// LegacyDir returns the adapter directory for original clients.
func (c *Config) LegacyDir() string {
	if dir := c.Text(LegacyDir); dir != "" {
		return dir
	}
	return filepath.Join(c.Data(), LegacyDirName)
}

// Format returns [FormatText] or [FormatJSON].
func (c *Config) Format() string { return c.Text(Format) }

// Workers returns how many processor cores to use; 0 means all.
func (c *Config) Workers() int { return c.Int(Workers) }

// CacheBytes returns the size of the database's cache.
func (c *Config) CacheBytes() int64 { return int64(c.Int(CacheMiB)) << 20 }

// MinFreeBytes returns the space to keep free on a disk of the given size.
func (c *Config) MinFreeBytes(disk uint64) uint64 {
	least := uint64(c.Int(MinFree)) << 20
	if c.Given(MinFree) {
		return least
	}
	return min(least, disk/4)
}

// Recipients returns the age recipients that can decrypt the secrets in a backup.
func (c *Config) Recipients() (all []age.Recipient) {
	for _, text := range c.List(BackupRecipients) {
		one, _ := ParseRecipients(strings.NewReader(text)) // validated when it was set
		all = append(all, one...)
	}
	return all
}

// LogLevel returns the minimum log level.
func (c *Config) LogLevel() slog.Level {
	var level slog.Level
	_ = level.UnmarshalText([]byte(c.Text(LogLevel))) // validated when it was set
	return level
}

// LogLevels returns the per-part log levels in the form that [Levels.Set] accepts.
func (c *Config) LogLevels() []string { return c.List(LogLevels) }
