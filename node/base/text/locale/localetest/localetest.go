// Package localetest checks message catalogues for missing translations.
//
// This package is internal to pyvnode, and can change with every release.
package localetest

import (
	"encoding/json"
	"html/template"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/nicksnyder/go-i18n/v2/i18n"

	"pyvnode/node/base/text/locale"
)

// Messages returns, by key, the messages in the files that match a pattern such as texts/*.en.json.
func Messages(t testing.TB, files fs.FS, pattern string) map[string]*i18n.Message {
	t.Helper()
	names, err := fs.Glob(files, pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("%s: no catalogue, %v", pattern, err)
	}
	all := map[string]*i18n.Message{}
	for _, name := range names {
		raw, err := fs.ReadFile(files, name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := i18n.ParseMessageFileBytes(raw, name, map[string]i18n.UnmarshalFunc{"json": json.Unmarshal})
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range file.Messages {
			all[m.ID] = m
		}
	}
	return all
}

var holes = regexp.MustCompile(`{{\.\w+}}`)

// Complete checks every language's catalogue against the English one: it must have the same keys,
// the same placeholders and all plural forms.
func Complete(t testing.TB, english map[string]*i18n.Message, from ...fs.FS) {
	t.Helper()
	texts, err := locale.Read(from...)
	if err != nil {
		t.Fatal(err)
	}
	values := func(m *i18n.Message) []string { return slices.Sorted(slices.Values(holes.FindAllString(m.Other, -1))) }
	for _, tag := range locale.Languages()[1:] {
		in, all := texts.In(tag), map[string]*i18n.Message{}
		for _, files := range from {
			maps.Copy(all, Messages(t, files, "texts/*."+tag.String()+".json"))
		}
		for key, m := range english {
			said := all[key]
			if said == nil {
				t.Errorf("%s: there is no %q", tag, key)
				continue
			}
			if !slices.Equal(values(said), values(m)) {
				t.Errorf("%s: %q has the values %v, and in English %v", tag, key, values(said), values(m))
			}
			for _, n := range []int{0, 1, 2, 3, 11, 100, 1_000_000} { // covers every plural form of every language
				if _, err := in.HTML(func(any) template.HTML { return "" }, key, "Count", n); err != nil && m.One != "" {
					t.Errorf("%s: %q with %d: %v", tag, key, n, err)
				}
			}
		}
		for key := range all {
			if english[key] == nil {
				t.Errorf("%s has %q, which is not there in English", tag, key)
			}
		}
	}
}
