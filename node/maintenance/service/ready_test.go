//go:build unix

package service

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"testing"
	"time"
)

// TestReady checks that the watchdog is fed once for each answer of the store, and that an error is
// none.
func TestReady(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = manager.Close() }()
	t.Setenv("NOTIFY_SOCKET", socket)
	t.Setenv("WATCHDOG_USEC", "4000")

	asked, answered, enough := 0, 0, make(chan struct{})
	stopping := Ready(slog.New(slog.DiscardHandler), func(context.Context) error {
		asked++
		if asked%2 == 0 {
			return errors.New("no answer")
		}
		if answered++; answered == 3 {
			close(enough)
		}
		return nil
	})
	<-enough
	stopping()

	if err := manager.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	told := map[string]int{}
	for told["STOPPING=1"] == 0 || told["WATCHDOG=1"] < answered {
		var message [64]byte
		n, err := manager.Read(message[:])
		if err != nil {
			t.Fatalf("%v; told %v after %d answers", err, told, answered)
		}
		told[string(message[:n])]++
		if told["READY=1"] != 1 {
			t.Fatalf("first told: %v", told)
		}
	}
	if err := manager.SetReadDeadline(time.Now()); err != nil { // all was sent before stopping returned
		t.Fatal(err)
	}
	if n, _ := manager.Read(make([]byte, 64)); n > 0 || len(told) != 3 {
		t.Errorf("more than %d answers were told: %v", answered, told)
	}
}
