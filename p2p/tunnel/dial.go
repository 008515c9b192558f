package tunnel

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	gorilla "github.com/gorilla/websocket"
	"github.com/libp2p/go-libp2p/p2p/transport/websocket"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"golang.org/x/net/proxy"
)

// This file connects to proxies itself. The WebSocket library knows neither https:// nor socks5h://
// proxies, and panics if a proxy's refusal has no reason phrase.

const (
	handshakeTimeout = 15 * time.Second
	maxProxyResponse = 64 << 10 // bytes
)

var errNoWebSocket = errors.New("the web server answers, but refuses the WebSocket: " +
	"the node behind it is off, or its proxy does not pass on WebSocket upgrades")

// proxyFunc chooses the proxy for a request, like [http.ProxyFromEnvironment].
type proxyFunc func(*http.Request) (*url.URL, error)

// dialWebSocket opens a WebSocket to the tunnel at addr.
func dialWebSocket(ctx context.Context, addr ma.Multiaddr, proxyFor proxyFunc) (manet.Conn, error) {
	parsed, err := websocket.ConvertWebsocketMultiaddrToNetAddr(addr)
	if err != nil {
		return nil, err
	}
	target := *parsed.(*websocket.Addr).URL
	direct := target.Host
	if name, err := addr.ValueForProtocol(ma.P_SNI); err == nil {
		target.Host = net.JoinHostPort(name, target.Port())
	}

	secure := target.Scheme == "wss"
	page := &url.URL{Scheme: "http", Host: target.Host}
	if secure {
		page.Scheme = "https"
	}
	via, err := proxyFor(&http.Request{URL: page})
	if err != nil {
		return nil, fmt.Errorf("choose a proxy: %w", err)
	}

	dialer := gorilla.Dialer{
		HandshakeTimeout: handshakeTimeout,
		NetDialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			if via == nil {
				return new(net.Dialer).DialContext(ctx, "tcp", direct)
			}
			c, err := dialProxy(ctx, via, target.Host)
			if err != nil {
				return nil, fmt.Errorf("proxy %s: %w", via.Host, err)
			}
			return c, nil
		},
	}
	raw, _, err := dialer.DialContext(ctx, target.String(), nil)
	if errors.Is(err, gorilla.ErrBadHandshake) {
		return nil, errNoWebSocket
	}
	if err != nil {
		return nil, err
	}

	local, localErr := manet.FromNetAddr(websocket.NewAddrWithScheme(raw.LocalAddr().String(), secure))
	remote, remoteErr := manet.FromNetAddr(websocket.NewAddrWithScheme(raw.RemoteAddr().String(), secure))
	if err := cmp.Or(localErr, remoteErr); err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	return newSocket(raw, local, remote), nil
}

// dialProxy connects to target, a host and port, through a proxy. The proxy resolves the host's name.
func dialProxy(ctx context.Context, via *url.URL, target string) (c net.Conn, err error) {
	withPort := func(port string) string { return net.JoinHostPort(via.Hostname(), cmp.Or(via.Port(), port)) }

	switch via.Scheme {
	case "socks5", "socks5h":
		socks, err := proxy.FromURL(via, proxy.Direct)
		if err != nil {
			return nil, err
		}
		return socks.(proxy.ContextDialer).DialContext(ctx, "tcp", target)
	case "http":
		c, err = new(net.Dialer).DialContext(ctx, "tcp", withPort("80"))
	case "https":
		c, err = new(tls.Dialer).DialContext(ctx, "tcp", withPort("443"))
	default:
		err = fmt.Errorf("its scheme %q is none of http, https, socks5 and socks5h", via.Scheme)
	}
	if err != nil {
		return nil, err
	}

	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	err = requestTunnel(c, via.User, target)
	if !stop() {
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// requestTunnel sends CONNECT to an HTTP proxy, and reads its response. user may be nil.
func requestTunnel(c net.Conn, user *url.Userinfo, target string) error {
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: target}, Host: target, Header: http.Header{}}
	if user != nil {
		password, _ := user.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}
	if err := request.Write(c); err != nil {
		return err
	}

	// The buffer cannot swallow any of the tunnel's bytes, because the client speaks first.
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(c, maxProxyResponse)), request)
	if err != nil {
		return fmt.Errorf("read its response: %w", err)
	}
	if code := response.StatusCode; code/100 != 2 {
		return fmt.Errorf("it refuses the connection with status %d (%s)", code, cmp.Or(http.StatusText(code), "unknown"))
	}
	return nil
}
