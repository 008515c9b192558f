package vault

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

func TestMain(m *testing.M) {
	CheapInTests()
	if data := os.Getenv(childOf); data != "" {
		writeUntilKilled(data)
	}
	os.Exit(m.Run())
}

var network = ledger.Hash{1, 2, 3}

const (
	first  = "correct horse battery"
	second = "staple that is another"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func passphrase(t testing.TB, text string) Key {
	t.Helper()
	k, err := Passphrase(text)
	must(t, err)
	return k
}

// opened returns the vault in a data directory.
func opened(t testing.TB, data, phrase string) *Vault {
	t.Helper()
	v, err := Open(t.Context(), data, network, passphrase(t, phrase))
	must(t, err)
	t.Cleanup(func() { _ = v.Close() })
	return v
}

// made returns a new vault with people of these names, and its data directory.
func made(t testing.TB, names ...string) (*Vault, string, []Entry) {
	t.Helper()
	data := t.TempDir()
	must(t, Create(t.Context(), data, network, passphrase(t, first)))
	v := opened(t, data, first)
	entries := people(names...)
	if len(entries) > 0 {
		_, err := v.Put(t.Context(), entries...)
		must(t, err)
	}
	return v, data, entries
}

func people(names ...string) (entries []Entry) {
	for _, name := range names {
		entries = append(entries, NewEntry("", Person{Name: name}))
	}
	return entries
}

// holds checks that a vault holds these entries in this order.
func holds(t testing.TB, v *Vault, want []Entry) {
	t.Helper()
	var got []Entry
	for e, err := range v.All() {
		must(t, err)
		got = append(got, e)
	}
	if len(got) != len(want) {
		t.Fatalf("the vault holds %v, want %v", got, want)
	}
	for i := range got {
		if got[i] != want[i] {
			t.Fatalf("entry %d is %v, want %v", i, got[i], want[i])
		}
	}
}

func copyDir(t testing.TB, from string) string {
	t.Helper()
	to := t.TempDir()
	must(t, os.Mkdir(filepath.Join(to, Dir), 0o700))
	for _, name := range []string{Sealed, Mark} {
		raw, err := os.ReadFile(filepath.Join(from, Dir, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(to, Dir, name), raw, 0o600))
	}
	return to
}

func TestCommitments(t *testing.T) {
	t.Parallel()
	raw, err := os.ReadFile("testdata/commitments.json") // made by a Python script from the package's introduction
	must(t, err)
	var cases []struct {
		Network   ledger.Hash
		ID        uuid.UUID
		Salt      Salt
		Person    json.RawMessage
		Canonical string
		Commit    ledger.Hash
	}
	must(t, json.Unmarshal(raw, &cases))
	if len(cases) < 5 {
		t.Fatalf("only %d cases", len(cases))
	}
	for _, c := range cases {
		p, err := ParsePerson(c.Person)
		must(t, err)
		e := Entry{ID: c.ID, Salt: c.Salt, Person: p}
		if got := string(p.Canonical()); got != c.Canonical {
			t.Errorf("canonical %s, want %s", got, c.Canonical)
		}
		plain, err := json.Marshal(p)
		must(t, err)
		if want, err := jcs.Transform(plain); err != nil || string(want) != c.Canonical {
			t.Errorf("by RFC 8785 it is %s, %v; want %s", want, err, c.Canonical)
		}
		if got := e.Commitment(c.Network); got != c.Commit {
			t.Errorf("%s: commitment %v, want %v", c.Canonical, got, c.Commit)
		}
		e.Salt[0] ^= 1
		if e.Commitment(c.Network) == c.Commit {
			t.Error("the salt does not matter")
		}
	}
}

func TestPutGet(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana", "Ben")
	holds(t, v, entries)
	got, err := v.Get(entries[1].ID)
	if err != nil || got != entries[1] {
		t.Errorf("got %v, %v", got, err)
	}
	got, err = v.ByCommitment(entries[0].Commitment(network))
	if err != nil || got != entries[0] {
		t.Errorf("by its commitment %v, %v", got, err)
	}
	if _, err := v.Get(uuid.New()); !errors.Is(err, ErrNoEntry) {
		t.Errorf("an ID that is not there: %v", err)
	}
	more := append(people("Cem"), entries...)
	if n, err := v.Put(t.Context(), more...); n != 1 || err != nil {
		t.Errorf("put again: %d, %v, want that one is new", n, err)
	}
	other := entries[0]
	other.Person.Name = "Eve"
	if n, err := v.Put(t.Context(), append(people("Dan"), other)...); n != 0 || !errors.Is(err, ErrOther) {
		t.Errorf("another entry of an ID: %d, %v", n, err)
	}
	if _, err := v.Put(t.Context(), entries[0], other); !errors.Is(err, ErrOther) {
		t.Errorf("two of one ID: %v", err)
	}
	want := append(entries, more[0])
	holds(t, v, want)
	holds(t, opened(t, data, first), want)
	must(t, v.Close())
	if _, err := v.Get(entries[0].ID); !errors.Is(err, ErrLocked) {
		t.Errorf("after Close: %v", err)
	}
	if _, err := v.Put(t.Context(), people("Zoe")...); !errors.Is(err, ErrLocked) {
		t.Errorf("after Close: %v", err)
	}
}

func TestRefused(t *testing.T) {
	t.Parallel()
	v, data, _ := made(t)
	long := strings.Repeat("x", MaxField+1)
	for what, p := range map[string]Person{
		"no name": {}, "long": {Name: long}, "control": {Name: "A\x07"}, "line": {Name: "A\nB"}, "not UTF-8": {Name: "A\xff"}, "spaces": {Name: " A"},
		"form D": {Name: "e\u0301"}, "no date": {Name: "A", Born: "29.2.1980"}, "no such day": {Name: "A", Born: "1981-02-29"}, "direction": {Name: "A\u202eB"},
	} {
		_, err := v.Put(t.Context(), NewEntry("", p))
		if !errors.As(err, new(*FieldError)) || !strings.Contains(err.Error(), "entry 1: ") {
			t.Errorf("%s: %v, want a field's error", what, err)
		}
	}
	for _, ballot := range []string{"x", strings.Repeat("A", 64)} {
		if _, err := v.Put(t.Context(), NewEntry(ballot, Person{Name: "A"})); !errors.As(err, new(*FieldError)) {
			t.Errorf("ballot %q: %v", ballot, err)
		}
	}
	if _, err := v.Put(t.Context(), make([]Entry, MaxBatch+1)...); err == nil {
		t.Error("too many at once were taken")
	}
	if err := Create(t.Context(), data, network, passphrase(t, second)); !errors.Is(err, ErrExists) {
		t.Errorf("a second vault: %v", err)
	}
	if _, err := Open(t.Context(), t.TempDir(), network, passphrase(t, first)); !errors.Is(err, ErrNoVault) {
		t.Errorf("no vault: %v", err)
	}
	if _, err := Open(t.Context(), data, network, passphrase(t, second)); !errors.Is(err, ErrWrongKey) {
		t.Errorf("wrong passphrase: %v", err)
	}
	if _, err := Open(t.Context(), data, network, Key{file: make([]byte, keySize)}); !errors.Is(err, ErrKeyKind) {
		t.Errorf("a key file: %v", err)
	}
	for _, text := range []string{"", "eleven char", strings.Repeat("x", MaxPassphrase+1)} {
		if _, err := Passphrase(text); !errors.Is(err, ErrPassphrase) {
			t.Errorf("a passphrase of %d: %v", len(text), err)
		}
	}
	must(t, os.Chmod(filepath.Join(data, Dir, Sealed), 0o644))
	if _, err := Open(t.Context(), data, network, passphrase(t, first)); !errors.As(err, new(*durable.PermissionError)) {
		t.Errorf("readable by others: %v", err)
	}
}

func TestParsePerson(t *testing.T) {
	t.Parallel()
	p, err := ParsePerson([]byte(`{"name":"  Ana\n Nu\u0301n\u0303ez ","dob":"1980-02-29"}`))
	if want := (Person{Name: "Ana Núñez", Born: "1980-02-29"}); err != nil || p != want {
		t.Errorf("%+q, %v", p.Name, err)
	}
	for _, text := range []string{
		``, `{`, `[]`, `{"name":1}`, `{"name":"Planted","name":"B"}`, `{"Planted":"A","name":"A"}`, `{"name":"Planted"} x`, `{"name":"Planted"}{}`, `{"name":{"a":"Planted"}}`,
		`{"dob":"1980-02-29"}`, `{"name":"Planted","dob":"Planted"}`, "{\"name\":\"Planted\xff\"}", `{"name":"Planted`, `{"name":Planted}`, `{"name":5550100}`,
	} {
		if _, err := ParsePerson([]byte(text)); err == nil || strings.Contains(err.Error(), "Planted") || strings.Contains(err.Error(), "5550100") {
			t.Errorf("%s: %v, want an error that does not quote it", text, err)
		}
	}
}

func TestReveal(t *testing.T) {
	t.Parallel()
	e := NewEntry("", Person{Name: "Ana Núñez", Email: "ana@example.org"})
	raw, err := json.Marshal(e.Reveal(network))
	must(t, err)
	r, err := ParseRevelation(raw)
	if err != nil || r.Person != e.Person || r.Commit != e.Commitment(network) || r.ID != e.ID || r.Network != network {
		t.Fatalf("%+v, %v", r, err)
	}
	for _, change := range [][2]string{
		{"Ana", "Ben"}, {"ana@", "ane@"}, {`"salt":"`, `"salt":"00`}, {e.ID.String(), uuid.NewString()}, {"0102", "0103"}, {`"version":1`, `"version":2`},
		{"revelation", "other"}, {`"name"`, `"nick"`}, {`{"format"`, `{"more":1,"format"`}, {`}`, ``}, {`"salt":"`, `"salt":"x`},
	} {
		bad := strings.Replace(string(raw), change[0], change[1], 1)
		if bad == string(raw) {
			t.Fatalf("no %s in %s", change[0], raw)
		}
		if _, err := ParseRevelation([]byte(bad)); err == nil || strings.Contains(err.Error(), "ana@") {
			t.Errorf("with %q for %q: %v", change[1], change[0], err)
		}
	}
	if _, err := ParseRevelation(bytes.Replace(raw, []byte("Ana"), []byte("Ben"), 1)); !errors.Is(err, ErrMismatch) {
		t.Errorf("another name: %v", err)
	}
	if _, err := ParseRevelation(append(raw, bytes.Repeat([]byte(" "), MaxRevelation)...)); err == nil {
		t.Error("one of any length was read")
	}
}

// TestPrivate prints what must not be printed in every way that is at hand.
func TestPrivate(t *testing.T) {
	t.Parallel()
	e := NewEntry("", Person{Name: "Planted"})
	for i := range e.Salt {
		e.Salt[i] = 0xab
	}
	key := passphrase(t, "Planted passphrase")
	var out bytes.Buffer
	values := []any{e, &e, e.Person, &e.Person, e.Salt, key, &key, []Entry{e}, map[string]Person{"x": e.Person}, e.Reveal(network), struct{ P Person }{e.Person}}
	for _, value := range values {
		fmt.Fprintf(&out, "%v %+v %#v %s %q %x %d\n", value, value, value, value, value, value, value)
		slog.New(slog.NewTextHandler(&out, nil)).Info("x", "value", value)
	}
	slog.New(slog.NewJSONHandler(&out, nil)).Info("x", "entry", e, "person", e.Person, "salt", e.Salt, "key", key)
	for _, planted := range []string{"Planted", "abababababab", "171, 171", "506c616e746564"} {
		if strings.Contains(out.String(), planted) {
			t.Errorf("%s is in\n%s", planted, out.String())
		}
	}
}

func TestForget(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana", "Ben", "Cem")
	other := opened(t, data, first)
	before, err := os.ReadFile(filepath.Join(data, Dir, Sealed))
	must(t, err)
	if _, err := v.Forget(t.Context(), entries[0].ID, uuid.New()); !errors.Is(err, ErrNoEntry) {
		t.Errorf("one that is not there: %v", err)
	}
	holds(t, v, entries)
	// A second name of the old file shows what becomes of its bytes.
	watched := filepath.Join(t.TempDir(), "watched")
	must(t, os.Link(filepath.Join(data, Dir, Sealed), watched))
	overwritten, err := v.Forget(t.Context(), entries[1].ID)
	if err != nil || !overwritten {
		t.Fatalf("%v, %v", overwritten, err)
	}
	was, err := os.ReadFile(watched)
	if err != nil || len(was) != len(before) || (bytes.Trim(was, "\x00") != nil && len(bytes.Trim(was, "\x00")) > 0) {
		t.Errorf("the old file is not overwritten: %d bytes, %v", len(bytes.Trim(was, "\x00")), err)
	}
	want := []Entry{entries[0], entries[2]}
	holds(t, v, want)
	holds(t, other, want)
	holds(t, opened(t, data, first), want)
	if _, err := other.Get(entries[1].ID); !errors.Is(err, ErrNoEntry) {
		t.Errorf("still there: %v", err)
	}
	if _, err := v.Forget(t.Context(), entries[0].ID, entries[2].ID); err != nil {
		t.Fatal(err)
	}
	holds(t, other, nil)
	again := people("Dan")
	_, err = other.Put(t.Context(), again...)
	must(t, err)
	holds(t, v, again)
	names(t, data, "lock", Mark, Sealed, sumFile)
}

// names checks which files there are in the directory of a vault.
func names(t testing.TB, data string, want ...string) {
	t.Helper()
	list, err := os.ReadDir(filepath.Join(data, Dir))
	must(t, err)
	var got []string
	for _, e := range list {
		got = append(got, e.Name())
		if info, err := e.Info(); err != nil || (info.Mode().Perm() != 0o600 && e.Name() != "lock") {
			t.Errorf("%s: %v, %v", e.Name(), info.Mode(), err)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestRotate(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana", "Ben")
	other := opened(t, data, first)
	_, err := v.Rotate(t.Context(), passphrase(t, second))
	must(t, err)
	holds(t, v, entries)
	if _, err := Open(t.Context(), data, network, passphrase(t, first)); !errors.Is(err, ErrWrongKey) {
		t.Errorf("the old passphrase: %v", err)
	}
	if _, err := other.Get(entries[0].ID); !errors.Is(err, ErrWrongKey) {
		t.Errorf("who has it open: %v", err)
	}
	holds(t, opened(t, data, second), entries)

	file := filepath.Join(t.TempDir(), "key")
	if _, err := CreateKeyFile(filepath.Join(data, Dir, "key"), data); !errors.Is(err, ErrKeyFile) {
		t.Errorf("a key file in the data directory: %v", err)
	}
	key, err := CreateKeyFile(file, data)
	must(t, err)
	if _, err := CreateKeyFile(file, data); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a key file that is there: %v", err)
	}
	_, err = v.Rotate(t.Context(), key)
	must(t, err)
	key, err = ReadKeyFile(file, data)
	must(t, err)
	v, err = Open(t.Context(), data, network, key)
	must(t, err)
	holds(t, v, entries)
	if _, err := Open(t.Context(), data, network, passphrase(t, second)); !errors.Is(err, ErrKeyKind) {
		t.Errorf("a passphrase for a vault with a key file: %v", err)
	}
	key.file[0] ^= 1
	if _, err := Open(t.Context(), data, network, key); !errors.Is(err, ErrWrongKey) {
		t.Errorf("another key file: %v", err)
	}
	must(t, os.WriteFile(file, []byte("0123\n"), 0o600))
	if _, err := ReadKeyFile(file, data); !errors.Is(err, ErrKeyFile) {
		t.Errorf("no key file: %v", err)
	}
	must(t, os.Chmod(file, 0o644))
	if _, err := ReadKeyFile(file, data); !errors.As(err, new(*durable.PermissionError)) {
		t.Errorf("a key file that others can read: %v", err)
	}
}

// TestFlips changes every byte of the files, one after the other.
func TestFlips(t *testing.T) {
	t.Parallel()
	v, data, _ := made(t, "Ana", "Ben")
	_, err := v.Put(t.Context(), people("Cem")...)
	must(t, err)
	for _, name := range []string{Sealed, Mark} {
		path := filepath.Join(data, Dir, name)
		raw, err := os.ReadFile(path)
		must(t, err)
		for at := range raw {
			bad := bytes.Clone(raw)
			bad[at] ^= 1
			must(t, os.WriteFile(path, bad, 0o600))
			v, err := Open(t.Context(), data, network, passphrase(t, first))
			if err == nil && name == Mark { // a number that is lower
				n, err := v.Len()
				must(t, err)
				if n != 3 {
					t.Fatalf("byte %d of %s: %d entries", at, name, n)
				}
				continue
			}
			var damage *durable.DamageError
			if rollback := new(RollbackError); !errors.As(err, &damage) && (name == Sealed || !errors.As(err, &rollback)) {
				t.Fatalf("byte %d of %s: %v, want that it is damaged", at, name, err)
			}
		}
		must(t, os.WriteFile(path, raw, 0o600))
	}
}

// TestCuts cuts the file at every place: what was acknowledged is missed, what was not is as if it had
// never been.
func TestCuts(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana")
	path, marked := filepath.Join(data, Dir, Sealed), filepath.Join(data, Dir, Mark)
	before, err := os.ReadFile(path)
	must(t, err)
	mark, err := os.ReadFile(marked)
	must(t, err)
	more := people("Ben")
	_, err = v.Put(t.Context(), more...)
	must(t, err)
	raw, err := os.ReadFile(path)
	must(t, err)
	for size := 0; size < len(raw); size += 1 + len(raw)/200 {
		must(t, os.WriteFile(path, raw[:size], 0o600))
		_, err := Open(t.Context(), data, network, passphrase(t, first))
		if !errors.As(err, new(*durable.DamageError)) && !errors.As(err, new(*RollbackError)) {
			t.Fatalf("cut to %d of %d bytes: %v", size, len(raw), err)
		}
	}
	must(t, os.WriteFile(marked, mark, 0o600)) // the second write was cut short
	for size := len(before); size < len(raw); size += 7 {
		must(t, os.WriteFile(path, raw[:size], 0o600))
		v := opened(t, data, first)
		holds(t, v, entries)
		if size%3 > 0 {
			continue
		}
		_, err := v.Put(t.Context(), more...)
		must(t, err)
		holds(t, opened(t, data, first), append(entries[:1:1], more...))
		must(t, os.WriteFile(marked, mark, 0o600))
	}
	must(t, os.WriteFile(path, raw, 0o600)) // written, and the mark was not
	holds(t, opened(t, data, first), append(entries[:1:1], more...))
}

// TestOlderCopy puts older copies back.
func TestOlderCopy(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana")
	older := filepath.Join(copyDir(t, data), Dir, Sealed)
	check := func(what string) {
		t.Helper()
		now, err := os.ReadFile(filepath.Join(data, Dir, Sealed))
		must(t, err)
		raw, err := os.ReadFile(older)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(data, Dir, Sealed), raw, 0o600))
		var rollback *RollbackError
		if _, err := Open(t.Context(), data, network, passphrase(t, first)); !errors.As(err, &rollback) {
			t.Errorf("%s: %v, want that it is an older copy", what, err)
		}
		if _, err := v.Put(t.Context(), people("Eve")...); !errors.As(err, &rollback) && !errors.Is(err, ErrWrongKey) {
			t.Errorf("%s: who has it open writes to an older copy: %v", what, err)
		}
		must(t, os.WriteFile(filepath.Join(data, Dir, Sealed), now, 0o600))
	}
	_, err := v.Put(t.Context(), people("Ben")...)
	must(t, err)
	check("after a put")
	_, err = v.Forget(t.Context(), entries[0].ID)
	must(t, err)
	check("after one was forgotten")
	_, err = v.Rotate(t.Context(), passphrase(t, first))
	must(t, err)
	check("after the key was changed")
	must(t, os.Remove(filepath.Join(data, Dir, Sealed)))
	if _, err := Open(t.Context(), data, network, passphrase(t, first)); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("it is gone: %v", err)
	}
	if err := Create(t.Context(), data, network, passphrase(t, first)); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("a new one in the place of one that is gone: %v", err)
	}
}

// TestCrashes leaves the directory as a crash at each step of writing a file anew could.
func TestCrashes(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana", "Ben")
	before := copyDir(t, data)
	_, err := v.Forget(t.Context(), entries[0].ID)
	must(t, err)
	after := copyDir(t, data)
	at := func(dir, name string) string { return filepath.Join(dir, Dir, name) }
	read := func(dir, name string) []byte {
		raw, err := os.ReadFile(at(dir, name))
		must(t, err)
		return raw
	}
	for what, c := range map[string]struct {
		leave func(dir string) error // in a copy of the directory before
		want  []Entry
	}{
		"named": {func(dir string) error { return os.Link(at(dir, Sealed), at(dir, old)) }, entries},
		"begun": {func(dir string) error {
			return errors.Join(os.Link(at(dir, Sealed), at(dir, old)), os.WriteFile(at(dir, Sealed)+durable.Unfinished+"1", read(after, Sealed)[:99], 0o600))
		}, entries},
		"renamed": {func(dir string) error {
			return errors.Join(os.Rename(at(dir, Sealed), at(dir, old)), os.WriteFile(at(dir, Sealed), read(after, Sealed), 0o600))
		}, entries[1:]},
		"marked": {func(dir string) error {
			return errors.Join(os.Rename(at(dir, Sealed), at(dir, old)), os.WriteFile(at(dir, Sealed), read(after, Sealed), 0o600),
				os.WriteFile(at(dir, Mark), read(after, Mark), 0o600), os.WriteFile(at(dir, Mark)+durable.Unfinished+"2", nil, 0o600))
		}, entries[1:]},
		"half overwritten": {func(dir string) error {
			return errors.Join(os.WriteFile(at(dir, old), append(make([]byte, 300), read(before, Sealed)[300:]...), 0o600), os.WriteFile(at(dir, Sealed), read(after, Sealed), 0o600),
				os.WriteFile(at(dir, Mark), read(after, Mark), 0o600))
		}, entries[1:]},
	} {
		t.Run(what, func(t *testing.T) {
			dir := copyDir(t, before)
			must(t, c.leave(dir))
			watched := filepath.Join(t.TempDir(), "watched")
			must(t, os.Link(at(dir, old), watched))
			v := opened(t, dir, first)
			holds(t, v, c.want)
			raw, err := os.ReadFile(watched)
			must(t, err)
			if gone := len(bytes.Trim(raw, "\x00")) == 0; gone == (len(c.want) == len(entries)) {
				t.Errorf("the old file is overwritten: %v", gone)
			}
			more := people("Cem")
			_, err = v.Put(t.Context(), more...)
			must(t, err)
			holds(t, opened(t, dir, first), append(c.want[:len(c.want):len(c.want)], more...))
			names(t, dir, "lock", Mark, Sealed, sumFile)
		})
	}
}

// TestTogether lets several write at once, as processes do: each has the file open for itself.
func TestTogether(t *testing.T) {
	t.Parallel()
	_, data, _ := made(t)
	var wg sync.WaitGroup
	for i := range 4 {
		v := opened(t, data, first)
		wg.Go(func() {
			for j := range 8 {
				e := people(fmt.Sprintf("Person %d", 8*i+j), "To be forgotten")
				_, err := v.Put(context.Background(), e...)
				if err == nil {
					_, err = v.Forget(context.Background(), e[1].ID)
				}
				if err == nil {
					_, _, err = v.Search("person", "", 10)
				}
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	found, more, err := opened(t, data, first).Search("p", "", 20)
	if err != nil || len(found) != 20 || more != 12 {
		t.Errorf("%d and %d more, %v", len(found), more, err)
	}
	if found, more, err := opened(t, data, first).Search("forgotten", "", 20); err != nil || len(found)+more != 0 {
		t.Errorf("%d and %d more, %v", len(found), more, err)
	}
}

// TestSizes checks that the size of the file tells little of who is in it.
func TestSizes(t *testing.T) {
	t.Parallel()
	sizes := map[int64]bool{}
	for _, p := range []Person{{Name: "Al"}, {Name: "Bartholomew Featherstonehaugh-Cholmondeley", Email: "bartholomew@featherstonehaugh.example.org", Phone: "555 0100"}} {
		v, data, _ := made(t)
		_, err := v.Put(t.Context(), NewEntry("", p))
		must(t, err)
		info, err := os.Stat(filepath.Join(data, Dir, Sealed))
		must(t, err)
		sizes[info.Size()] = true
	}
	if len(sizes) != 1 {
		t.Errorf("sizes %v, want one", sizes)
	}
}

// TestNotAcknowledged fails to note that a write is done: it is reported as not done, and may be done
// all the same, once.
func TestNotAcknowledged(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana")
	marked := filepath.Join(data, Dir, Mark)
	raw, err := os.ReadFile(marked)
	must(t, err)
	must(t, os.Remove(marked))
	must(t, os.Mkdir(marked, 0o700)) // no file can take its place
	more := people("Ben")
	if n, err := v.Put(t.Context(), more...); n != 0 || err == nil {
		t.Errorf("put %d, %v", n, err)
	}
	must(t, os.Remove(marked))
	must(t, os.WriteFile(marked, raw, 0o600))
	_, err = v.Put(t.Context(), more...)
	must(t, err)
	holds(t, v, append(entries[:1:1], more...))
	holds(t, opened(t, data, first), append(entries[:1:1], more...))
}

// FuzzOpen opens what is no vault, or one that somebody changed.
func FuzzOpen(f *testing.F) {
	_, data, _ := made(f, "Ana")
	raw, err := os.ReadFile(filepath.Join(data, Dir, Sealed))
	must(f, err)
	f.Add(raw)
	f.Add(raw[:len(raw)-1])
	f.Add([]byte("{}\n00 00\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		file, err := parsePreamble(raw)
		if err != nil {
			return
		}
		s, err := newSealer(make([]byte, keySize), file.Vault)
		must(t, err)
		for in := bytes.NewReader(raw[len(file.raw):]); ; {
			if _, _, err := s.readFrame(in, 1); err != nil {
				break
			}
		}
	})
}

// FuzzParseRevelation reads what is hostile: whatever is taken is what it says, and can be kept.
func FuzzParseRevelation(f *testing.F) {
	e := NewEntry("", Person{Name: "Ana"})
	raw, err := json.Marshal(e.Reveal(network))
	must(f, err)
	f.Add(raw)
	f.Fuzz(func(t *testing.T, raw []byte) {
		r, err := ParseRevelation(raw)
		if err != nil {
			return
		}
		e := Entry{ID: r.ID, Salt: r.Salt, Person: r.Person}
		if err := r.Person.Check(); err != nil || e.Commitment(r.Network) != r.Commit {
			t.Errorf("%s: %v", raw, err)
		}
	})
}

// BenchmarkVault opens a vault of 10,000, and searches it.
func BenchmarkVault(b *testing.B) {
	v, data, _ := made(b)
	entries := make([]Entry, MaxBatch)
	for i := range entries {
		entries[i] = NewEntry("", Person{Name: fmt.Sprintf("Ana Example %d", i), Born: "1980-02-29", Email: "ana@example.org", Phone: "+49 171 5550100", City: "Sampletown"})
	}
	_, err := v.Put(b.Context(), entries...)
	must(b, err)
	b.Run("open", func(b *testing.B) {
		for b.Loop() {
			v, err := Open(b.Context(), data, network, passphrase(b, first))
			must(b, err)
			must(b, v.Close())
		}
	})
	b.Run("search", func(b *testing.B) {
		for b.Loop() {
			if found, _, err := v.Search("example 777", "", 50); err != nil || len(found) == 0 {
				b.Fatal(err)
			}
		}
	})
	b.Run("put", func(b *testing.B) {
		for b.Loop() {
			_, err := v.Put(b.Context(), people("One more")...)
			must(b, err)
		}
	})
}

func TestEachEntryHasItsOwnSalt(t *testing.T) {
	t.Parallel()
	ana := Person{Name: "Ana"}
	if a, b := NewEntry("", ana), NewEntry("", ana); a.Salt == b.Salt || a.ID == b.ID {
		t.Error("two entries for one person share a salt or an ID")
	}
}
