package web

import (
	"crypto/tls"
	"net"
	"net/http"
)

// ReleaseHijacked is an [http.Server.ConnState] hook. It takes a connection that has become a WebSocket
// out of the listener's budget, where it would look idle and be evicted. Its new owner must limit it.
func ReleaseHijacked(conn net.Conn, state http.ConnState) {
	if state != http.StateHijacked {
		return
	}
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	c, ok := conn.(*connection)
	if !ok {
		return
	}

	c.all.mu.Lock()
	defer c.all.mu.Unlock()
	c.all.ordinary.charge(c, 0)
	c.all.polling.charge(c, 0)
}
