package localapi

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// TestHangingLedger asks a node for its status that answers what needs no ledger, and hangs otherwise.
func TestHangingLedger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := make(pipes)
		node := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/levels" {
				<-r.Context().Done()
			}
		})}
		go func() { _ = node.Serve(l) }()
		defer func() { _ = node.Close() }()
		c := &Client{data: "d", http: &http.Client{Transport: &http.Transport{DialContext: l.dial}}}
		defer c.Close()

		if err := c.probe(t.Context()); err != nil {
			t.Fatal(err)
		}
		begun := time.Now()
		_, err := c.Status(t.Context())
		if late := (*NotAnsweringError)(nil); !errors.As(err, &late) || time.Since(begun) != probeTimeout {
			t.Errorf("after %v: %v", time.Since(begun), err)
		}
	})
}

// pipes is a listener within the process, as a bubble of synctest needs it.
type pipes chan net.Conn

func (l pipes) dial(context.Context, string, string) (net.Conn, error) {
	here, there := net.Pipe()
	l <- there
	return here, nil
}

func (l pipes) Accept() (net.Conn, error) {
	c, open := <-l
	if !open {
		return nil, net.ErrClosed
	}
	return c, nil
}

func (l pipes) Close() error {
	close(l)
	return nil
}

func (pipes) Addr() net.Addr { return &net.UnixAddr{} }
