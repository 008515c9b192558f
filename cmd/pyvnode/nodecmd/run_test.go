package nodecmd

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/settings"
)

// loopbackApp returns an App for a node that listens only on a free port of this machine, and the
// buffer that receives its messages.
func loopbackApp(t *testing.T, data string) (*cli.App, *bytes.Buffer) {
	t.Helper()
	config, err := settings.Load(settings.Sources{Flags: map[string]string{
		settings.Data:         data,
		settings.Listen:       "/ip4/127.0.0.1/tcp/0",
		settings.WebListen:    settings.Off,
		settings.LegacyListen: settings.Off,
	}})
	if err != nil {
		t.Fatal(err)
	}

	messages := new(bytes.Buffer)
	return &cli.App{
		Terminal: terminal.Terminal{Stdout: io.Discard, Stderr: messages, Log: slog.New(slog.DiscardHandler)},
		Hangups:  new(terminal.Hangups),
		Config:   config,
		Levels:   settings.NewLevels(config.LogLevel()),
	}, messages
}

// The steps share a data directory, so each starts from the state that the previous one left.
func TestRunNode(t *testing.T) {
	t.Parallel()
	errNotReady := errors.New("the browser cannot be opened")
	errBadSettings := errors.New("the settings are invalid")

	steps := []struct {
		name     string
		flags    runFlags
		readyErr error
		restart  bool
		wantErr  error
		want     string // the events that the node reports
	}{
		{
			name:    "a new node without peers has nothing to sync with",
			flags:   runFlags{untilSynced: true},
			wantErr: cli.ErrNoPeers,
		},
		{
			name: "a new node without peers creates a network",
			want: "no ledger, stopping",
		},
		{
			name:     "a node with a network starts, and stops if the ready function fails",
			readyErr: errNotReady,
			wantErr:  errNotReady,
			want:     "stopping",
		},
		{
			name:    "a restart rereads the settings, and ends the run if they are invalid",
			restart: true,
			wantErr: errBadSettings,
			want:    "restarting",
		},
	}
	data := t.TempDir()
	for _, step := range steps {
		t.Run(step.name, func(t *testing.T) {
			a, messages := loopbackApp(t, data)
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			load := func() (*settings.Config, error) { return nil, errBadSettings }

			err := runNode(ctx, a, step.flags, load, func(r *node.Running) error {
				if step.restart {
					r.Core().Restart()
				} else {
					stop()
				}
				return step.readyErr
			})
			if !errors.Is(err, step.wantErr) {
				t.Errorf("got error %v, want %v", err, step.wantErr)
			}

			var events []string
			for _, event := range []string{"no ledger", "restarting", "stopping"} {
				if strings.Contains(messages.String(), event) {
					events = append(events, event)
				}
			}
			if got := strings.Join(events, ", "); got != step.want {
				t.Errorf("got events %q, want %q in:\n%s", got, step.want, messages)
			}
		})
	}
}
