package settings_test

import (
	"os"
	"path/filepath"
	"testing"

	"pyvnode/node/base/settings"
)

// TestChosen keeps what was chosen in the console, below every other source.
func TestChosen(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	load := func(environ ...string) *settings.Config {
		t.Helper()
		c, err := settings.Load(settings.Sources{Environ: append(environ, "PYVNODE_DATA="+dir), Home: dir})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, chosen := range []map[string]string{
		{settings.WebPublicListen: "0.0.0.0:4781"},
		{settings.Listen: "/ip4/0.0.0.0/tcp/4711,/ip4/0.0.0.0/udp/4711/quic-v1"},
	} {
		if err := settings.Choose(dir, chosen); err != nil {
			t.Fatal(err)
		}
	}
	c := load()
	if c.Text(settings.WebPublicListen) != "0.0.0.0:4781" || len(c.List(settings.Listen)) != 2 || !c.Given(settings.Listen) || c.Explicit(settings.Listen) {
		t.Errorf("chosen, but %q and %q", c.Text(settings.WebPublicListen), c.Text(settings.Listen))
	}
	if c := load("PYVNODE_WEB_PUBLIC_LISTEN=off"); c.Text(settings.WebPublicListen) != settings.Off || !c.Explicit(settings.WebPublicListen) {
		t.Error("the choice counts more than what the operator says")
	}
	if err := settings.Choose(dir, map[string]string{settings.WebPublicListen: ""}); err != nil || load().Text(settings.WebPublicListen) != settings.Off {
		t.Errorf("it cannot be taken back: %v", err)
	}
	for _, bad := range []map[string]string{{settings.Data: "/"}, {settings.Listen: "nowhere"}} {
		if settings.Choose(dir, bad) == nil {
			t.Errorf("%v was taken", bad)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, settings.ChosenFile), []byte(`{"no_such": 1}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := settings.Load(settings.Sources{Environ: []string{"PYVNODE_DATA=" + dir}, Home: dir}); err == nil {
		t.Error("something unknown was passed over")
	}
}
