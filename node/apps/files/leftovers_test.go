package files

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

func TestEraseRemovesLeftovers(t *testing.T) {
	id := ledger.Hash{1}
	erased := id.String()
	other := ledger.Hash{2}.String()
	stays := map[string]bool{
		"files/own/" + erased + ".set-aside-1":                      false,
		"files/own/" + erased + ".set-aside-2":                      false,
		"files/own/" + erased + ".unfinished-1/files/own/" + erased: false,
		"files/own.set-aside-1/" + erased:                           false,
		"files.set-aside-1/own/" + erased:                           false,
		"files.set-aside-1/own/" + erased + ".set-aside-1":          false,
		"files.set-aside-2/received/" + erased:                      false,
		"files/own/" + other + ".set-aside-1":                       true,
		"files.set-aside-1/own/" + other:                            true,
	}

	data := t.TempDir()
	for name := range stays {
		path := filepath.Join(data, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("payslip"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if err := newDisk(data).erase(item{id: id, holding: holding{dir: OwnDir}}); err != nil {
		t.Fatal(err)
	}
	for name, want := range stays {
		if got := durable.Exists(filepath.Join(data, name)); got != want {
			t.Errorf("%s exists: %v, want %v", name, got, want)
		}
	}
}

func TestEraseFailsIfACopyCouldBeHidden(t *testing.T) {
	data := t.TempDir()
	unreadable := filepath.Join(data, "files.set-aside-1")
	if err := os.Symlink(unreadable, unreadable); err != nil { // permissions would not stop root
		t.Fatal(err)
	}

	d := newDisk(data)
	if err := d.erase(item{id: ledger.Hash{1}}); err == nil || !strings.Contains(err.Error(), unreadable) {
		t.Errorf("erasing returns %v", err)
	}
	if held, err := d.stat(ledger.Hash{1}); err != nil || held.hasMarker() {
		t.Errorf("the node would say erased: %+v, %v", held, err)
	}
}
