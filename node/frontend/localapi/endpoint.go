package localapi

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
)

// The local API's endpoint in a data directory. It is a Unix socket or, where none can be
// made, a file that names a loopback port and a token. Other users of the
// machine can use neither; see [authListener].
const (
	Socket = "api.sock"
	File   = "api.json"
)

// socketDirPattern names the temporary directory in which a socket is made.
const socketDirPattern = ".api-*"

// maxSocketPath is the longest Unix socket path that all platforms support.
const maxSocketPath = 103

// Endpoint is where the local API listens.
type Endpoint struct {
	Network string `json:"network"` // "unix" or "tcp"
	Address string `json:"address"`
	Token   string `json:"token,omitempty"`
}

// Listen creates the local API's listener in a data directory, which the caller must have locked.
// Stale endpoints from an earlier run are replaced. Closing the listener removes its file.
func Listen(dir string) (net.Listener, Endpoint, error) { return listen(dir, listenSocket) }

func listen(dir string, preferred func(dir string) (net.Listener, Endpoint, error)) (net.Listener, Endpoint, error) {
	socket, file := filepath.Join(dir, Socket), filepath.Join(dir, File)
	dead, err := durable.Glob(dir, socketDirPattern)
	for _, path := range append(dead, socket, file) {
		err = errors.Join(err, os.RemoveAll(path))
	}
	err = errors.Join(err, durable.RemoveUnfinished(dir, File), createLocks(dir))
	if err != nil {
		return nil, Endpoint{}, err
	}

	// File systems without sockets, such as exFAT, fail with all kinds of errors.
	if FitsSocket(dir) {
		if l, endpoint, err := preferred(dir); err == nil {
			return l, endpoint, nil
		}
	}
	return listenLoopback(file)
}

func listenSocket(dir string) (net.Listener, Endpoint, error) {
	socket := filepath.Join(dir, Socket)
	tmp, err := os.MkdirTemp(dir, socketDirPattern) // mode 0700, so the socket is hidden until its own mode is set
	if err != nil {
		return nil, Endpoint{}, err
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	fresh := filepath.Join(tmp, "s")
	l, err := net.Listen("unix", fresh)
	if err != nil {
		return nil, Endpoint{}, err
	}
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	if err := errors.Join(os.Chmod(fresh, 0o600), durable.Give(fresh, dir), durable.Rename(fresh, socket)); err != nil {
		return nil, Endpoint{}, errors.Join(err, l.Close())
	}
	return &cleanupListener{l, socket}, Endpoint{Network: "unix", Address: socket}, nil
}

// FitsSocket reports whether a node can listen on a Unix socket in a data directory. The absolute path
// must fit too, because a command may name the directory by it.
func FitsSocket(dir string) bool {
	const longestName = "/.api-4294967295/s"
	absolute, err := filepath.Abs(dir)
	if err != nil || runtime.GOOS == "windows" {
		return false
	}
	return max(len(dir), len(absolute))+len(longestName) <= maxSocketPath
}

func listenLoopback(file string) (net.Listener, Endpoint, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, Endpoint{}, err
	}
	e := Endpoint{Network: "tcp", Address: l.Addr().String(), Token: rand.Text()}
	if err := jsonfile.Write(file, e, 0o600); err != nil {
		return nil, Endpoint{}, errors.Join(err, l.Close())
	}
	return &cleanupListener{authListener{l, e.Token}, file}, e, nil
}

func removeIfThere(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// cleanupListener is a listener that removes its file on Close.
type cleanupListener struct {
	net.Listener
	file string
}

func (l *cleanupListener) Close() error {
	return errors.Join(removeIfThere(l.file), l.Listener.Close())
}

// find returns the endpoint of the node running on a data directory. The error wraps
// [fs.ErrNotExist] if there is none.
func find(dir string) (Endpoint, error) {
	const maxFile = 4 << 10
	file, socket := filepath.Join(dir, File), filepath.Join(dir, Socket)
	var e Endpoint
	found, err := jsonfile.Read(file, maxFile, &e)
	if err != nil {
		return Endpoint{}, err
	}
	if !found {
		_, err = os.Lstat(socket)
		return Endpoint{Network: "unix", Address: socket}, err
	}
	if at, err := netip.ParseAddrPort(e.Address); err != nil || !at.Addr().IsLoopback() || e.Network != "tcp" || e.Token == "" {
		return Endpoint{}, &durable.DamageError{Path: file, Detail: "it does not contain a loopback address and a token"}
	}
	return e, nil
}

// dial connects to the endpoint. On a TCP port, where any program could be listening, it
// authenticates the node first.
func (e Endpoint) dial(ctx context.Context) (net.Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, e.Network, e.Address)
	if err != nil || e.Token == "" {
		return conn, err
	}
	if err := authenticate(ctx, conn, e.Token); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}
