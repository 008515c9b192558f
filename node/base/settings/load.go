package settings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
)

// Error reports an invalid value or key in a source of settings.
type Error struct {
	Where  string // file, environment variable or flag
	Key    string // the key in a file; otherwise empty
	Detail string
	Hint   string // advice; may be empty
}

func (e *Error) Error() string {
	if e.Key != "" {
		return fmt.Sprintf("%s: key %q: %s", e.Where, e.Key, e.Detail)
	}
	return e.Where + ": " + e.Detail
}

// Sources are the inputs of [Load]. They are passed explicitly so that Load does not depend on
// process state.
type Sources struct {
	File      string            // explicitly requested configuration file, which must exist; may be empty
	Environ   []string          // as from os.Environ
	Flags     map[string]string // values of flags that were given, by setting name
	Defaults  map[string]string // defaults that differ for this command, by setting name
	ConfigDir string            // as from os.UserConfigDir; empty means no default file
	OfNode    bool              // fall back to the settings that the data directory's node was started with
	Home      string            // as from os.UserHomeDir
}

// Load merges the defaults, the file, the environment and the flags, in that order. Unknown
// settings are errors. The error is an [*Error] or a file system error.
func Load(src Sources) (*Config, error) {
	c := defaults()
	env, err := environment(src.Environ)
	if err != nil {
		return nil, err
	}
	if err := c.findFile(src, env[EnvConfig]); err != nil {
		return nil, err
	}
	for i := range c.values {
		v := &c.values[i]
		if text, ok := src.Defaults[v.Name]; ok && v.Source == FromDefault {
			v.Text = text
		}
		if text, ok := env[v.Env()]; ok {
			if err := v.set(text, FromEnvironment, v.Env()); err != nil {
				return nil, err
			}
		}
		if text, ok := src.Flags[v.Name]; ok {
			if err := v.set(text, FromFlag, "--"+v.Flag()); err != nil {
				return nil, err
			}
		}
		if v.Kind == KindPath && v.Text != "" {
			err := v.expand(src.Home)
			if err != nil && v.Name == Data && v.Source == FromDefault { // many commands need no data directory
				c.noData, v.Text, err = err, "", nil
			}
			if err != nil {
				return nil, err
			}
		}
	}
	if c.noData != nil {
		return c, nil
	}
	if src.OfNode {
		if err := c.addStarted(src.Home); err != nil {
			return c, err
		}
	}
	return c, c.addChosen()
}

func defaults() *Config {
	c := new(Config)
	for _, s := range Table() {
		c.values = append(c.values, Value{Setting: s, Text: s.Default, Source: FromDefault})
	}
	return c
}

func (v *Value) set(text string, source Source, where string) error {
	if err := v.check(text); err != nil {
		return &Error{Where: where, Detail: err.Error()}
	}
	v.Text, v.Source, v.Where = text, source, where
	return nil
}

// expand resolves the paths that the shell does not: "~/" is the home directory, and a relative
// path in a configuration file is relative to that file.
func (v *Value) expand(home string) error {
	if rest, ok := strings.CutPrefix(v.Text, "~/"); ok {
		if home == "" {
			return &Error{Where: cmp.Or(v.Where, "default of "+v.Name), Detail: fmt.Sprintf("%q: this user has no home directory", v.Text),
				Hint: fmt.Sprintf("name the directory with --%s or %s", v.Flag(), v.Env())}
		}
		v.Text = filepath.Join(home, rest)
	}
	if v.Source == FromFile && !filepath.IsAbs(v.Text) {
		v.Text = filepath.Join(filepath.Dir(v.Where), v.Text)
	}
	return nil
}

// environment returns the node's environment variables and rejects unknown ones.
func environment(environ []string) (map[string]string, error) {
	known := []string{EnvConfig}
	for _, s := range Table() {
		known = append(known, s.Env())
	}
	env := map[string]string{}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if !strings.HasPrefix(name, EnvPrefix) {
			continue
		}
		if !slices.Contains(known, name) {
			return nil, &Error{Where: "environment variable " + name, Detail: "not a setting of pyvnode", Hint: suggest(name, EnvPrefix, known)}
		}
		if value != "" { // an empty variable counts as unset
			env[name] = value
		}
	}
	return env, nil
}

// findFile reads the requested configuration file, or the default one if it exists.
func (c *Config) findFile(src Sources, fromEnv string) error {
	file, hint := src.File, "give the right path"
	if file == "" && fromEnv != "" {
		file, hint = fromEnv, "give the right path in "+EnvConfig
	}
	named := file != ""
	if !named {
		if src.ConfigDir == "" {
			return nil
		}
		file = filepath.Join(src.ConfigDir, "pyvnode", "config.json")
	}
	raw, err := durable.ReadFile(file, MaxFile)
	switch {
	case !named && (inaccessible(file) || isBrokenLink(file)):
		c.Unreachable = unreachable(file, err)
		return nil
	case !named && errors.Is(err, fs.ErrNotExist):
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return &Error{Where: "config file " + file, Detail: "does not exist", Hint: hint}
	case err != nil:
		return fmt.Errorf("config file %s: %w", file, err)
	}
	c.File = file
	return c.parse(file, raw)
}

// inaccessible reports whether a file is in a directory that this user cannot search. That happens
// when root runs a command as another user.
func inaccessible(file string) bool {
	_, err := os.Lstat(file)
	return errors.Is(err, fs.ErrPermission)
}

// isBrokenLink reports whether a file, or its directory, is a symbolic link whose target is missing.
func isBrokenLink(file string) bool {
	return slices.ContainsFunc([]string{file, filepath.Dir(file)}, func(path string) bool {
		_, linkErr := os.Lstat(path)
		_, targetErr := os.Stat(path)
		return linkErr == nil && errors.Is(targetErr, fs.ErrNotExist)
	})
}

// unreachable returns the value of [Config.Unreachable] for a file that failed to open with err.
func unreachable(file string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: a link leads to a file that does not exist", file)
	}
	return fmt.Errorf("%s: %w", file, fs.ErrPermission)
}

// parse reads a configuration file: one JSON object of settings.
func (c *Config) parse(file string, raw []byte) error {
	where := "config file " + file
	fail := func(key, format string, args ...any) error {
		return &Error{Where: where, Key: key, Detail: fmt.Sprintf(format, args...)}
	}
	raw = record.TrimMark(raw)
	if what, hint := record.ForeignForm(raw); what != "" {
		return &Error{Where: where, Detail: "it is " + what, Hint: hint}
	}
	if !utf8.Valid(raw) {
		return fail("", "not UTF-8 text")
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	if tok, err := dec.Token(); err != nil || tok != json.Delim('{') {
		return fail("", "want one JSON object, such as {\"workers\": 2}")
	}
	seen := map[string]bool{}
	for dec.More() {
		tok, err := dec.Token()
		if err != nil {
			return fail("", "not JSON: %s", record.ExplainJSON(raw, err))
		}
		key, _ := tok.(string)
		var value json.RawMessage
		if err := dec.Decode(&value); err != nil {
			return fail(key, "not JSON: %s", record.ExplainJSON(raw, err))
		}
		i := slices.IndexFunc(c.values, func(v Value) bool { return v.Name == key })
		switch {
		case i < 0:
			var known []string
			for _, v := range c.values {
				known = append(known, v.Name)
			}
			return &Error{Where: where, Key: record.Shorten(key), Detail: "not a setting", Hint: suggest(key, "", known)}
		case seen[key]:
			return fail(key, "given twice")
		}
		seen[key] = true
		v := &c.values[i]
		text, err := scalar(v.Kind, value)
		if err == nil {
			err = v.check(text)
		}
		if err != nil {
			return fail(key, "%v", err)
		}
		v.Text, v.Source, v.Where = text, FromFile, file
	}
	if _, err := dec.Token(); err != nil {
		return fail("", "the JSON ends too early")
	}
	if _, err := dec.Token(); err != io.EOF {
		return fail("", "text after the JSON object")
	}
	return nil
}

// scalar checks that a JSON value has the type for a kind of setting, and converts it to text.
func scalar(kind Kind, value json.RawMessage) (string, error) {
	switch kind {
	case KindInteger:
		if value[0] != '-' && (value[0] < '0' || value[0] > '9') {
			return "", fmt.Errorf("%s is not allowed: want a number", record.Shorten(string(value)))
		}
		return string(value), nil
	case KindBool:
		if value[0] != 't' && value[0] != 'f' {
			return "", fmt.Errorf("%s is not allowed: want true or false", record.Shorten(string(value)))
		}
		return string(value), nil
	case KindList:
		var texts []string
		if value[0] != '[' || json.Unmarshal(value, &texts) != nil || slices.ContainsFunc(texts, unfitForList) {
			return "", fmt.Errorf("%s is not allowed: want a list of strings, such as [\"a\", \"b\"]", record.Shorten(string(value)))
		}
		return strings.Join(texts, listSeparator), nil
	}
	if value[0] != '"' {
		return "", fmt.Errorf("%s is not allowed: want a quoted string", record.Shorten(string(value)))
	}
	var text string
	err := json.Unmarshal(value, &text)
	return text, err
}

func unfitForList(text string) bool { return text == "" || strings.Contains(text, listSeparator) }
