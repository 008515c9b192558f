package localapi

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
)

const (
	stopPath    = "/v1/stop"
	syncPath    = "/v1/sync"
	connectPath = "/v1/connect"
)

// Stop asks the node to shut down. It returns before the node has done so.
func (c *Client) Stop(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, stopPath, nil, new(struct{}))
}

func (s *Server) stopNode(w http.ResponseWriter, r *http.Request) error {
	if err := operations.StopNode.Do(r.Context(), s.caller(r), s.o.Stop, operations.None{}); err != nil {
		return err
	}
	return reply(w, struct{}{})
}

func (s *Server) syncState(w http.ResponseWriter, r *http.Request) error {
	began, err := time.Parse(time.RFC3339Nano, r.URL.Query().Get("since"))
	if err != nil {
		return &requestError{fmt.Errorf("since: %w", err)}
	}
	state, err := s.o.SyncState(r.Context(), began)
	if err != nil {
		return err
	}
	return reply(w, state)
}

// SyncState reports how far the node has caught up with the peers that have answered since began.
func (c *Client) SyncState(ctx context.Context, began time.Time) (state health.SyncState, err error) {
	err = c.call(ctx, http.MethodGet, syncPath+"?since="+began.UTC().Format(time.RFC3339Nano), nil, &state)
	return state, err
}

// Connect makes the node dial peers, and keep them connected until it stops. It does not wait for
// the connections.
func (c *Client) Connect(ctx context.Context, addrs []string) error {
	return c.call(ctx, http.MethodPost, connectPath, addrs, new(struct{}))
}

func (s *Server) connect(w http.ResponseWriter, r *http.Request) error {
	var addrs []string
	if err := readJSON(w, r, settings.MaxPeersFile, &addrs); err != nil {
		return &requestError{err}
	}
	peers, err := settings.ParsePeers(addrs)
	if err != nil {
		return &requestError{err}
	}

	s.o.Connect(peers)
	return reply(w, struct{}{})
}

const outOfTouchPath = "/v1/out-of-touch"

// OutOfTouch returns the reason why the node may lack records, or nil.
func OutOfTouch(ctx context.Context, c *Client) (w *health.Warning, err error) {
	err = c.call(ctx, http.MethodGet, outOfTouchPath, nil, &w)
	return w, err
}
