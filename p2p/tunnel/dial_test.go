package tunnel

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	gorilla "github.com/gorilla/websocket"
	ma "github.com/multiformats/go-multiaddr"
)

// club has a name that only a proxy can resolve.
var club = ma.StringCast("/dns/club.test/tcp/80/ws")

// serveProxy starts a proxy, which runs handshake on its first connection. If that returns true, the
// proxy connects the client to a WebSocket server.
func serveProxy(t *testing.T, handshake func(net.Conn) bool) (host string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c, err := new(gorilla.Upgrader).Upgrade(w, r, nil); err == nil {
			_ = c.WriteMessage(gorilla.BinaryMessage, []byte(r.Host))
			_ = c.Close()
		}
	}))
	t.Cleanup(server.Close)

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		defer func() { _ = client.Close() }()
		if !handshake(client) {
			return
		}

		if upstream, err := net.Dial("tcp", server.Listener.Addr().String()); err == nil {
			go func() { _, _ = io.Copy(upstream, client) }()
			_, _ = io.Copy(client, upstream)
			_ = upstream.Close()
		}
	}()
	return listener.Addr().String()
}

func answerConnect(status string) func(net.Conn) bool {
	return func(c net.Conn) bool {
		r, err := http.ReadRequest(bufio.NewReader(c))
		if err != nil || r.Host != "club.test:80" || r.Header.Get("Proxy-Authorization") != "Basic YW5uYTpzZWNyZXQ=" {
			return false
		}
		_, err = io.WriteString(c, status+"\r\n\r\n")
		return err == nil
	}
}

// answerSOCKS accepts a request for a name, without authentication (RFC 1928).
func answerSOCKS(c net.Conn) bool {
	request := make([]byte, 512)
	_, _ = c.Read(request)
	_, _ = c.Write([]byte{5, 0})
	_, _ = c.Read(request)
	_, _ = c.Write([]byte{5, 0, 0, 1, 0, 0, 0, 0, 0, 0})
	return strings.Contains(string(request), "club.test")
}

func TestDialThroughProxy(t *testing.T) {
	t.Parallel()
	secure := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(secure.Close)

	for _, c := range []struct {
		name, scheme, host string
		refusal            string
	}{
		{"http", "http", serveProxy(t, answerConnect("HTTP/1.1 200 OK")), ""},
		{"socks5", "socks5", serveProxy(t, answerSOCKS), ""},
		{"socks5h", "socks5h", serveProxy(t, answerSOCKS), ""},
		{"no reason phrase", "http", serveProxy(t, answerConnect("HTTP/1.1 403")), "status 403 (Forbidden)"},
		{"not HTTP", "http", serveProxy(t, answerConnect("hello")), "read its response"},
		{"untrusted https", "https", secure.Listener.Addr().String(), "certificate"},
		{"unknown scheme", "ftp", "127.0.0.1:1", "none of http, https"},
	} {
		via := &url.URL{Scheme: c.scheme, Host: c.host, User: url.UserPassword("anna", "secret")}
		conn, err := dialWebSocket(t.Context(), club, http.ProxyURL(via))
		if c.refusal != "" {
			if err == nil || !strings.Contains(err.Error(), c.refusal) || strings.Contains(err.Error(), "secret") {
				t.Errorf("%s: got %v, want %q without the password", c.name, err, c.refusal)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}

		if got, _ := io.ReadAll(conn); string(got) != "club.test:80" {
			t.Errorf("%s: the server was asked for the host %q", c.name, got)
		}
		_ = conn.Close()
	}
}
