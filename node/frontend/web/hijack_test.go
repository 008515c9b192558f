package web

import (
	"net/http"
	"testing"
)

func TestWebSocketIsNotEvicted(t *testing.T) {
	t.Parallel()
	l := LimitConnections(nil, nil).(*connections)
	auditor := &visit{from: 1}
	ReleaseHijacked(l.add(auditor), http.StateHijacked)
	idle := &visit{from: 1}
	ReleaseHijacked(l.add(idle), http.StateIdle)

	for range 2 * maxConnections {
		l.add(&visit{from: 1})
	}
	if auditor.closed || !idle.closed {
		t.Errorf("closed: the WebSocket %v, the idle connection %v", auditor.closed, idle.closed)
	}
}
