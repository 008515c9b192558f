package reach

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/gorilla/websocket"
)

func TestProxyThatBlocksWebSockets(t *testing.T) {
	t.Parallel()
	for _, blocks := range []bool{false, true} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if blocks {
				return
			}
			if conn, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil {
				_ = conn.Close()
			}
		}))
		t.Cleanup(server.Close)

		u := &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}
		if got := new(Config).blocksWebSockets(t.Context(), u); got != blocks {
			t.Errorf("blocksWebSockets = %v, want %v", got, blocks)
		}
	}
}
