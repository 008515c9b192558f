package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/p2p"
)

func newRegistry(version string) *prometheus.Registry {
	registry := prometheus.NewRegistry()
	build := prometheus.NewGauge(prometheus.GaugeOpts{Name: "pyvnode_build_info", Help: "Always 1; the label says which version runs.",
		ConstLabels: prometheus.Labels{"version": version}})
	build.Set(1)
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), build)
	return registry
}

// ledgerCollector exports ledger metrics to Prometheus.
type ledgerCollector struct {
	store *store.Store

	mu      sync.Mutex
	digest  ledger.Hash // as of the last scrape
	changed time.Time   // when digest was first seen
}

var (
	descRecords = prometheus.NewDesc("pyvnode_ledger_records", "Stored records, by kind.", []string{"kind"}, nil)
	descEntries = prometheus.NewDesc("pyvnode_ledger_entries", "Stored entries that are not disputed.", nil, nil)
	descLogs    = prometheus.NewDesc("pyvnode_ledger_logs", "Stored logs.", nil, nil)
	descFrozen  = prometheus.NewDesc("pyvnode_ledger_frozen_logs", "Logs frozen by evidence against their origin.", nil, nil)
	descStopped = prometheus.NewDesc("pyvnode_ledger_stopped", "1 when the ledger stopped writing, because the disk is full or damaged: status says why. Otherwise 0.", nil, nil)
	descFree    = prometheus.NewDesc("pyvnode_ledger_free_bytes", "Free space on the ledger's disk. Below the setting min_free_mib, nothing more is stored.", nil, nil)
	descAge     = prometheus.NewDesc("pyvnode_ledger_digest_age_seconds", "Time since the digest last changed, at the precision of scrapes.", nil, nil)
)

// Describe implements [prometheus.Collector].
func (c *ledgerCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descRecords, descEntries, descLogs, descFrozen, descStopped, descFree, descAge} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (c *ledgerCollector) Collect(to chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	catalog, err := store.CatalogOf(context.Background(), c.store) // on failure, the other metrics matter all the more
	if err == nil && !c.store.Genesis().Private {                  // the port has no login, and kinds are ledger content
		for _, kind := range catalog.Kinds() {
			gauge(descRecords, float64(catalog.Count(kind)), kind)
		}
	}
	f := c.store.Frontier()
	frozen := 0
	for i := range f {
		if f[i].Frozen != nil {
			frozen++
		}
	}
	gauge(descEntries, float64(f.Entries()))
	gauge(descLogs, float64(len(f)))
	gauge(descFrozen, float64(frozen))
	stopped := 0.0
	if c.store.Failure() != nil {
		stopped = 1
	}
	gauge(descStopped, stopped)
	if space := c.store.Space(); space != nil {
		gauge(descFree, float64(space.Free))
	}
	gauge(descAge, c.age(f.Digest(c.store.Genesis().Network())).Seconds())
}

func (c *ledgerCollector) age(digest ledger.Hash) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if digest != c.digest {
		c.digest, c.changed = digest, time.Now()
	}
	return time.Since(c.changed)
}

// networkCollector exports network metrics to Prometheus.
type networkCollector struct{ overview func() p2p.Overview }

var networkMetrics = []struct {
	desc  *prometheus.Desc
	value func(*p2p.Overview) float64
}{
	{networkDesc("peers", "Connected peers."), func(s *p2p.Overview) float64 { return float64(s.Peers) }},
	{networkDesc("agreeing_peers", "Connected peers with the same digest."), func(s *p2p.Overview) float64 { return float64(s.Agreeing) }},
	{networkDesc("parked_entries", "Entries waiting for other entries that they cite."), func(s *p2p.Overview) float64 { return float64(s.Parked) }},
	{networkDesc("unverified_entries", "Entries whose signatures are still to be checked."), func(s *p2p.Overview) float64 { return float64(s.Unverified) }},
	{networkDesc("may_sign", "1 while the node accepts records, otherwise 0: status says why."), func(s *p2p.Overview) float64 {
		if s.Signing == p2p.SigningReady {
			return 1
		}
		return 0
	}},
}

var descReceived = prometheus.NewDesc("pyvnode_network_received_entries_total",
	"Entries received from peers, by channel and by whether they were already stored.", []string{"way", "held"}, nil)

func networkDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("pyvnode_network_"+name, help, nil, nil)
}

// Describe implements [prometheus.Collector].
func (c networkCollector) Describe(to chan<- *prometheus.Desc) {
	for _, m := range networkMetrics {
		to <- m.desc
	}
	to <- descReceived
}

// Collect implements [prometheus.Collector].
func (c networkCollector) Collect(to chan<- prometheus.Metric) {
	s := c.overview()
	for _, m := range networkMetrics {
		to <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, m.value(&s))
	}
	for way, came := range map[string]p2p.Came{"gossip": s.Received.Gossip, "link": s.Received.Links, "sync": s.Received.Sync} {
		to <- prometheus.MustNewConstMetric(descReceived, prometheus.CounterValue, float64(came.New), way, "no")
		to <- prometheus.MustNewConstMetric(descReceived, prometheus.CounterValue, float64(came.Held), way, "yes")
	}
}

// warningsCollector exports the node's warnings and party connections to Prometheus.
type warningsCollector struct{ status func() health.Status }

var descParty = prometheus.NewDesc("pyvnode_network_party_connection",
	"1 for each other party, by how it is connected (direct, relayed or none) and through which peer ID.", []string{"origin", "connection", "via"}, nil)

var descWarnings = prometheus.NewDesc("pyvnode_warnings",
	"Current warnings, as doctor lists them, by reason; grave is yes if something does not work until it is fixed.", []string{"reason", "grave"}, nil)

var descRestorable = prometheus.NewDesc("pyvnode_backup_restorable",
	"1 if there is a backup and doctor has no warning about it; otherwise 0.", nil, nil)

// Describe implements [prometheus.Collector].
func (c warningsCollector) Describe(to chan<- *prometheus.Desc) {
	to <- descWarnings
	to <- descParty
	to <- descRestorable
}

// Collect implements [prometheus.Collector].
func (c warningsCollector) Collect(to chan<- prometheus.Metric) {
	type labels struct{ reason, grave string }
	count := map[labels]int{}
	s := c.status()
	for _, p := range s.Named {
		if !p.Own {
			via := ""
			if p.Peer != nil {
				via = p.Peer.Via.String()
			}
			to <- prometheus.MustNewConstMetric(descParty, prometheus.GaugeValue, 1, p.Origin.String(), string(p.Connection), via)
		}
	}
	for _, w := range s.Warnings {
		l := labels{w.Reason, "no"}
		if w.Grave {
			l.grave = "yes"
		}
		count[l]++
	}
	for l, n := range count {
		to <- prometheus.MustNewConstMetric(descWarnings, prometheus.GaugeValue, float64(n), l.reason, l.grave)
	}

	restorable := 0.0
	if s.Backups != nil && s.Backups.Last != nil && health.BackupWarning(s.Warnings) == nil {
		restorable = 1
	}
	to <- prometheus.MustNewConstMetric(descRestorable, prometheus.GaugeValue, restorable)
}

// diskCollector exports database metrics to Prometheus.
type diskCollector struct{ store *store.Store }

var diskMetrics = []struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*store.DiskStats) float64
}{
	{diskDesc("disk_bytes", "Size of the database on disk."), prometheus.GaugeValue, func(s *store.DiskStats) float64 { return float64(s.Size) }},
	{diskDesc("wal_bytes", "Size of the write-ahead log, included in the size on disk."), prometheus.GaugeValue, func(s *store.DiskStats) float64 { return float64(s.WALSize) }},
	{diskDesc("compactions_total", "Completed compactions."), prometheus.CounterValue, func(s *store.DiskStats) float64 { return float64(s.Compactions) }},
	{diskDesc("compaction_debt_bytes", "Estimated bytes that compactions still have to rewrite."), prometheus.GaugeValue, func(s *store.DiskStats) float64 { return float64(s.CompactionDebt) }},
	{diskDesc("read_amplification", "Number of places that a key lookup may have to search."), prometheus.GaugeValue, func(s *store.DiskStats) float64 { return float64(s.ReadAmplification) }},
	{diskDesc("cache_bytes", "Size of the block cache."), prometheus.GaugeValue, func(s *store.DiskStats) float64 { return float64(s.CacheSize) }},
	{diskDesc("cache_hits_total", "Block cache hits."), prometheus.CounterValue, func(s *store.DiskStats) float64 { return float64(s.CacheHits) }},
	{diskDesc("cache_misses_total", "Block cache misses."), prometheus.CounterValue, func(s *store.DiskStats) float64 { return float64(s.CacheMisses) }},
}

func diskDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("pyvnode_store_"+name, help, nil, nil)
}

// Describe implements [prometheus.Collector].
func (c diskCollector) Describe(to chan<- *prometheus.Desc) {
	for _, m := range diskMetrics {
		to <- m.desc
	}
}

// Collect implements [prometheus.Collector].
func (c diskCollector) Collect(to chan<- prometheus.Metric) {
	stats, ok := c.store.DiskStats()
	if !ok {
		return
	}
	for _, m := range diskMetrics {
		to <- prometheus.MustNewConstMetric(m.desc, m.kind, m.value(&stats))
	}
}

// countCommits registers histograms of committed batches, and returns the function that updates
// them.
func countCommits(registry *prometheus.Registry) func(store.Commit) {
	entries := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "pyvnode_store_batch_entries", Help: "New entries per committed batch.",
		Buckets: prometheus.ExponentialBuckets(1, 4, 7), // up to 4,096, a full batch
	})
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "pyvnode_store_batch_seconds", Help: "Time to write a batch and to sync it to disk.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 2, 14), // up to two seconds
	})
	registry.MustRegister(entries, seconds)
	return func(c store.Commit) {
		entries.Observe(float64(c.Entries))
		seconds.Observe(c.Took.Seconds())
	}
}

// countRequests registers a counter of local API requests, and returns the function that updates
// it.
func countRequests(registry *prometheus.Registry) func(route string, status int) {
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "pyvnode_api_requests_total", Help: "Completed local API requests, by route and status.",
	}, []string{"route", "status"})
	registry.MustRegister(requests)
	return func(route string, status int) { requests.WithLabelValues(route, strconv.Itoa(status)).Inc() }
}

// metricsServer serves metrics and health checks on its own listener.
type metricsServer struct {
	l      net.Listener
	server *http.Server
}

// Limits on a scrape request.
const (
	scrapeTimeout   = 30 * time.Second
	maxScrapeHeader = 32 << 10 // bytes
)

// listenMetrics listens for /metrics, the liveness probe /healthz and the readiness probe /readyz,
// which fails while ready returns an error.
func listenMetrics(address string, registry *prometheus.Registry, ready func() error) (*metricsServer, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("metrics: %w", err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: scrapeTimeout}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "ready\n")
	})
	return &metricsServer{l: l, server: &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: scrapeTimeout,
		ReadTimeout:       scrapeTimeout,
		WriteTimeout:      2 * scrapeTimeout,
		MaxHeaderBytes:    maxScrapeHeader,
	}}, nil
}

func (m *metricsServer) url() string { return "http://" + m.l.Addr().String() + "/metrics" }

func (m *metricsServer) serve() error {
	if err := m.server.Serve(m.l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("metrics: %w", err)
	}
	return nil
}

func (m *metricsServer) shutdown() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := m.server.Shutdown(ctx); err != nil {
		return m.server.Close() // an aborted scrape is harmless
	}
	return nil
}
