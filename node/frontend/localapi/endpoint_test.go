package localapi

import (
	"net"
	"os"
	"syscall"
	"testing"
)

func TestLoopbackReplacesASocketThatCannotBeMade(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "s") // t.TempDir may be too long for a socket anyway
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })

	l, endpoint, err := listen(dir, func(string) (net.Listener, Endpoint, error) { return nil, Endpoint{}, syscall.EIO })
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()

	if found, err := find(dir); err != nil || found != endpoint || found.Token == "" {
		t.Errorf("commands find %+v, %v; want %+v with a token", found, err, endpoint)
	}
}
