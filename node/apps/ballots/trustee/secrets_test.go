package trustee

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestSecrets keeps a secret, which nothing overwrites, and of which a share of one sum is given only.
func TestSecrets(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s, ballot := In(data), record.ContentID{7}
	if all, err := s.Ballots(); err != nil || len(all) > 0 {
		t.Errorf("an empty directory has %v, %v", all, err)
	}
	if _, err := s.Of(ballot); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no secret: %v", err)
	}
	first := New(ledger.Hash{1}, ballot, 2)
	changed := s.Changed()
	must(t, s.Keep(t.Context(), first))
	select {
	case <-changed:
	default:
		t.Error("nobody is told of the secret")
	}
	if err := s.Keep(t.Context(), New(ledger.Hash{1}, ballot, 2)); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a second secret: %v", err)
	}
	must(t, s.Decide(t.Context(), ballot, &election.Place{Seq: 5, Hash: ledger.Hash{9}}))
	for range 2 { // a restart between both
		if _, err := s.Give(t.Context(), ballot, ledger.Hash{3}); err != nil {
			t.Fatal(err)
		}
	}
	var other *OtherSumError
	if _, err := s.Give(t.Context(), ballot, ledger.Hash{4}); !errors.As(err, &other) || other.Gave != (ledger.Hash{3}) {
		t.Errorf("another sum: %v", err)
	}
	kept, err := In(data).Of(ballot)
	must(t, err)
	first.Sum, first.Counted = ledger.Hash{3}, &election.Place{Seq: 5, Hash: ledger.Hash{9}}
	if !reflect.DeepEqual(kept, first) {
		t.Errorf("kept is %+v, want %+v", kept, first)
	}
	file := filepath.Join(data, Dir, ballot.String()+".json")
	if info, err := os.Stat(file); err != nil || (runtime.GOOS != "windows" && info.Mode() != 0o600) {
		t.Errorf("the file has mode %v, %v", info.Mode(), err)
	}
	must(t, s.Forget(t.Context(), ballot))
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a forgotten secret: %v", err)
	}
	if err := s.Forget(t.Context(), ballot); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("forgotten twice: %v", err)
	}
}

// TestDamagedSecrets: what is no whole secret is none, and errors show nothing of it.
func TestDamagedSecrets(t *testing.T) {
	t.Parallel()
	secret := New(ledger.Hash{1}, record.ContentID{7}, 2)
	raw, err := secret.Bytes()
	must(t, err)
	seed := strings.Split(strings.SplitAfter(string(raw), `"seed": "`)[1], `"`)[0]
	data := t.TempDir()
	must(t, os.Mkdir(filepath.Join(data, Dir), 0o700))
	file := filepath.Join(data, Dir, secret.Ballot.String()+".json")
	for what, text := range map[string]string{
		"nothing":       "",
		"half of it":    string(raw[:len(raw)/2]),
		"no seed":       strings.Replace(string(raw), seed, "", 1),
		"a short seed":  strings.Replace(string(raw), seed, seed[2:], 1),
		"no number":     strings.Replace(string(raw), `"trustee": 2`, `"trustee": 0`, 1),
		"a newer file":  strings.Replace(string(raw), `"version": 1`, `"version": 2`, 1),
		"another's":     strings.Replace(string(raw), secret.Ballot.String(), record.ContentID{8}.String(), 1),
		"far too much":  string(raw) + strings.Repeat(" ", maxFile),
		"another thing": `[1, 2]`,
	} {
		must(t, os.WriteFile(file, []byte(text), 0o600))
		got, err := In(data).Of(secret.Ballot)
		if err == nil || strings.Contains(err.Error(), seed) || strings.Contains(err.Error(), seed[2:]) {
			t.Errorf("%s: %v, %v", what, got, err)
		}
		if what != "far too much" && !errors.As(err, new(*durable.DamageError)) {
			t.Errorf("%s: %v is not said to be damage", what, err)
		}
	}
}

func TestSecretThatIsBeingDestroyedIsNotDamaged(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s, ballot := In(data), record.ContentID{7}
		must(t, s.Keep(t.Context(), New(ledger.Hash{1}, ballot, 1)))

		read := make(chan error, 1)
		must(t, s.locked(t.Context(), func() error {
			must(t, os.WriteFile(s.file(ballot), make([]byte, 300), 0o600)) // the first half of shred
			go func() {
				_, err := In(data).Of(ballot)
				read <- err
			}()
			synctest.Wait()
			return s.shred(ballot)
		}))
		if err := <-read; !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("Of = %v, want that the secret does not exist", err)
		}
	})
}

func TestForgetOverwritesEveryFileThatHeldTheSeed(t *testing.T) {
	t.Parallel()
	data, links := t.TempDir(), t.TempDir()
	s, secret := In(data), New(ledger.Hash{1}, record.ContentID{7}, 1)

	// A hard link shows what a replaced or deleted file leaves in its blocks.
	var blocks []string
	after := func(err error) {
		must(t, err)
		files, err := durable.Glob(s.dir, "*")
		must(t, err)
		for _, file := range files {
			link := filepath.Join(links, fmt.Sprint(len(blocks)))
			must(t, os.Link(file, link))
			blocks = append(blocks, link)
		}
	}
	holdsSeed := func(file string) bool {
		raw, err := os.ReadFile(file)
		must(t, err)
		return strings.Contains(string(raw), fmt.Sprintf("%x", secret.Seed[:]))
	}

	after(s.Keep(t.Context(), secret))
	after(s.Decide(t.Context(), secret.Ballot, &election.Place{Seq: 5}))
	_, err := s.Give(t.Context(), secret.Ballot, ledger.Hash{3})
	after(err)
	if !slices.ContainsFunc(blocks, holdsSeed) {
		t.Fatal("the test cannot see the seed")
	}
	must(t, s.Forget(t.Context(), secret.Ballot))
	if slices.ContainsFunc(blocks, holdsSeed) {
		t.Error("the seed is still on the disk")
	}
}

func TestSumInTheSeedFileStillBinds(t *testing.T) {
	t.Parallel()
	s, saved := In(t.TempDir()), New(ledger.Hash{1}, record.ContentID{7}, 1)
	saved.Sum = ledger.Hash{3}
	must(t, s.Keep(t.Context(), saved))
	must(t, s.Decide(t.Context(), saved.Ballot, &election.Place{Seq: 5}))
	if _, err := s.Give(t.Context(), saved.Ballot, ledger.Hash{4}); !errors.As(err, new(*OtherSumError)) {
		t.Errorf("decrypting a second sum: got %v, want a refusal", err)
	}
}
