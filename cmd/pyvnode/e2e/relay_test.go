package e2e

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/rootcmd"
	"pyvnode/cmd/pyvnode/terminal"
)

// relayCode starts a relay on loopback, stops it again, and returns the code that it printed.
func relayCode(t *testing.T, dir string, flags ...string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	printed, stdout := io.Pipe()
	exit := make(chan int)
	go func() {
		a := &cli.App{Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: stdout, Stderr: stdout}}
		code := rootcmd.Execute(ctx, a, append([]string{"--data", dir, "--format", "json", "relay", "--listen", "/ip4/127.0.0.1/tcp/0"}, flags...))
		_ = stdout.Close()
		exit <- code
	}()
	var ready struct{ Code string }
	err := json.NewDecoder(printed).Decode(&ready)
	stop()
	_, _ = io.Copy(io.Discard, printed)
	if code := <-exit; code != 0 || err != nil {
		t.Fatalf("exit code %d, %v", code, err)
	}
	return ready.Code
}

func TestRelayCode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first := relayCode(t, dir)
	if !strings.HasPrefix(first, "/ip4/127.0.0.1/tcp/") {
		t.Errorf("the code %s does not begin with the listen address", first)
	}
	const public = "/dns/relay.example.org/tcp/4711"
	_, identity, _ := strings.Cut(first, "/p2p/")
	if got, want := relayCode(t, dir, "--announce", public), public+"/p2p/"+identity; got != want {
		t.Errorf("after a restart with --announce the code is %s, want %s", got, want)
	}
}
