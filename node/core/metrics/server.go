package metrics

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Server serves metrics and health checks on its own listener.
type Server struct {
	l      net.Listener
	mux    *http.ServeMux
	server *http.Server
}

// Limits on a scrape request.
const (
	scrapeTimeout   = 30 * time.Second
	maxScrapeHeader = 32 << 10 // bytes
)

// Listen listens for /metrics, the liveness probe /healthz and the readiness probe /readyz,
// which fails while ready returns an error.
func Listen(address string, registry *Registry, ready func() error) (*Server, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("metrics: %w", err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry.all, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: scrapeTimeout}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "ready\n")
	})
	return &Server{l: l, mux: mux, server: &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: scrapeTimeout,
		ReadTimeout:       scrapeTimeout,
		WriteTimeout:      2 * scrapeTimeout,
		MaxHeaderBytes:    maxScrapeHeader,
	}}, nil
}

// URL returns the address of the metrics.
func (m *Server) URL() string { return "http://" + m.l.Addr().String() + "/metrics" }

// Serve handles requests until [Server.Shutdown].
func (m *Server) Serve() error {
	if err := m.server.Serve(m.l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("metrics: %w", err)
	}
	return nil
}

// Shutdown stops the server.
func (m *Server) Shutdown() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := m.server.Shutdown(ctx); err != nil {
		return m.server.Close() // an aborted scrape is harmless
	}
	return nil
}
