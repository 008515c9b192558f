package node

import (
	"net"
	"path/filepath"
	"testing"

	"pyvnode/legacy"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// A restarting node must not take the default port from another node that restarts at the same time.
func TestAgainKeepsFallbackPorts(t *testing.T) {
	other, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	at, dir := other.Addr().String(), founded(t)
	options := func() (RunOptions, error) {
		return RunOptions{
			Options:       Options{Data: dir, Logger: quietLog},
			Network:       p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
			Legacy:        &legacy.Options{Address: at, Dir: filepath.Join(dir, "legacy")},
			Web:           &web.Options{Listen: at},
			Public:        &web.Options{Listen: at},
			FallbackPorts: []string{settings.LegacyListen, settings.WebListen, settings.WebPublicListen},
		}, nil
	}
	o, _ := options()
	r, err := Run(t.Context(), o)
	must(t, err)
	addresses := func() [3]string {
		s := r.Status()
		return [...]string{s.Legacy, s.Web, s.Public}
	}
	want := addresses()
	must(t, other.Close())

	for range 2 {
		r, err = r.Again(t.Context(), options)
		must(t, err)
		if got := addresses(); got != want {
			t.Errorf("it listens at %q, want %q", got, want)
		}
	}
	must(t, r.Close())
}
