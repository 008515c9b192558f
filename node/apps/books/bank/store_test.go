package bank

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestConfirmedLayout(t *testing.T) {
	t.Parallel()
	const headings = "Nap,Name,Pénz,Mód\n"
	l := Preview([]byte(headings+"13/06/2026,Ida,5.00,kártya\n14/06/2026,Tom,-2.00,utalás\n"), "EUR/2", Mapping{})
	if want := (LayoutColumn{"Mód", []string{"kártya", "utalás"}, Note, true}); l.Known || !reflect.DeepEqual(l.Columns[3], want) {
		t.Fatalf("%+v", l)
	}
	m := Mapping{Review: true, Layouts: []Mapping{l.Proposal}}
	const rows = "01/07/2026,Ida,5,kártya\n02/07/2026,Una,6,csekk\n"
	if s := mustRead(t, headings+rows, m); amounts(s) != "07-01=500 07-02=600" || len(s.Warnings) > 0 {
		t.Errorf("the next month: %s, %q", amounts(s), s.Warnings)
	}
	if got := amounts(mustRead(t, headings+rows, m.With(Mapping{Out: "+"}))); got != "07-01=-500 07-02=-600" {
		t.Errorf("with a later option: %s", got)
	}
	mustAsk(t, "Nap,Name,Pénz,Más\n"+rows, m)
}

func TestForget(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first := Mapping{Out: "-"}
	second := first.With(Mapping{Out: "+", Columns: map[string]Column{"A": Fee}, Layouts: []Mapping{{Headings: "h"}}})
	third := second.With(Mapping{Columns: map[string]Column{"B": Fund}})
	if err := errors.Join(Keep(dir, "a", "1", first), Keep(dir, "a", "2", second), Keep(dir, "a", "3", third)); err != nil {
		t.Fatal(err)
	}
	var released map[string]Mapping
	raw, err := os.ReadFile(filepath.Join(dir, MappingsFile))
	if err = errors.Join(err, json.Unmarshal(raw, &released)); err != nil || len(released["a"].Columns) != 1 {
		t.Errorf("release 0.2.0 would find the columns %v, %v", released["a"].Columns, err)
	}
	for _, c := range []struct{ id, want string }{{"2", `{"columns":{"B":"fund"},"out":"-"}`}, {"3", `{"out":"-"}`}, {"1", `{}`}} {
		if err := Forget(dir, c.id); err != nil {
			t.Fatal(err)
		}
		all, err := Mappings(dir)
		if got, _ := json.Marshal(all["a"]); err != nil || string(got) != c.want {
			t.Errorf("without import %s: %s, %v, want %s", c.id, got, err, c.want)
		}
	}
}

func TestKeepLeavesTheFileOnError(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stored string
		m      Mapping
	}{
		"a damaged file":           {"{", Mapping{Out: "-"}},
		"a mapping over the limit": {"{}", Mapping{Out: strings.Repeat("a", maxMappings)}},
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, MappingsFile)
		if err := os.WriteFile(path, []byte(c.stored), 0o600); err != nil {
			t.Fatal(err)
		}

		if err := Keep(dir, "a", "1", c.m); err == nil || !strings.Contains(err.Error(), MappingsFile) {
			t.Errorf("%s: got %v, want an error that names the file", name, err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != c.stored {
			t.Errorf("%s: the file holds %.40q, %v", name, got, err)
		}
	}
}
