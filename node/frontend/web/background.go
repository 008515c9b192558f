package web

import (
	"context"
	"net/http"
	"net/url"

	"pyvnode/node/base/access/users"
)

// ExchangeFor returns an Exchange without a client, so that background work can gather what a
// user's pages would show. It cannot respond.
func (s *Server) ExchangeFor(ctx context.Context, user users.User) *Exchange {
	r := &http.Request{Method: http.MethodGet, URL: &url.URL{Path: "/"}, Header: http.Header{}}
	return &Exchange{Request: r.WithContext(ctx), Language: s.site.Languages[0].String(), User: user, server: s}
}
