package localapi

import (
	"errors"
	"path/filepath"
	"testing"

	"pyvnode/ledger/ledgertest"
)

func TestNodeOfAnotherVersionGetsNoRequest(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(shortTemp(t), "node")
	stops := 0
	servingIn(t, dir, ledgertest.Genesis(t, ledgertest.Doc("alice")), func(o *Options) {
		o.Version = "1.0.0"
		o.Stop = func() { stops++ }
	})

	other, err := Dial(RequireVersion(t.Context(), "1.1.0"), dir)
	must(t, err)
	defer other.Close()
	if err := other.Stop(t.Context()); !errors.Is(err, errOtherVersion) || stops != 0 {
		t.Errorf("a command of another version got %v, and the node was asked to stop %d times", err, stops)
	}

	same, err := Dial(RequireVersion(t.Context(), "1.0.0"), dir)
	must(t, err)
	defer same.Close()
	_, err = same.Levels(t.Context())
	must(t, err)

	_, err = dial(t, dir).Levels(t.Context()) // it requires no version
	must(t, err)
}
