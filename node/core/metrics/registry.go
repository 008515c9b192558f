// Package metrics exports a node's state to Prometheus, and serves its health checks.
// docs/reference/metrics.md lists the series.
//
// This package is internal to pyvnode, and can change with every release.
package metrics

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// Registry holds a node's metrics. A nil Registry records nothing, and its Count methods return nil.
type Registry struct{ all *prometheus.Registry }

// New returns a registry with the metrics of the process.
func New(version string) *Registry {
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name:        "pyvnode_build_info",
		Help:        "Always 1; the label says which version runs.",
		ConstLabels: prometheus.Labels{"version": version},
	})
	build.Set(1)

	r := &Registry{prometheus.NewRegistry()}
	r.add(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), build)
	return r
}

func (r *Registry) add(more ...prometheus.Collector) {
	if r != nil {
		r.all.MustRegister(more...)
	}
}

// Registerer returns the registry for libraries that bring their own metrics, or nil.
func (r *Registry) Registerer() prometheus.Registerer {
	if r == nil {
		return nil
	}
	return r.all
}

// WatchStore exports the size and health of the ledger and its database.
func (r *Registry) WatchStore(s *store.Store) {
	r.add(&ledgerCollector{store: s, changed: time.Now()}, diskCollector{s})
}

// WatchNetwork exports the node's peers and traffic.
func (r *Registry) WatchNetwork(overview func() netstatus.Overview) {
	r.add(networkCollector{overview})
}

// WatchConfirmations exports how much of the ledger is backed and confirmed.
func (r *Registry) WatchConfirmations(live *livecount.Ledger, witnessAfter time.Duration) {
	r.add(vouchingCollector{live, witnessAfter})
}

// WatchBackups exports the age of a data directory's last backup.
func (r *Registry) WatchBackups(data string) { r.add(backupAge{data}) }

// WatchStatus exports the node's warnings, and its connections to the other parties.
func (r *Registry) WatchStatus(status func() health.Status) { r.add(warningsCollector{status}) }

// CountCommits registers histograms of committed batches, and returns the function that updates
// them.
func (r *Registry) CountCommits() func(store.Commit) {
	if r == nil {
		return nil
	}
	entries := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "pyvnode_store_batch_entries",
		Help:    "New entries per committed batch.",
		Buckets: prometheus.ExponentialBuckets(1, 4, 7), // up to 4,096, a full batch
	})
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "pyvnode_store_batch_seconds",
		Help:    "Time to write a batch and to sync it to disk.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 2, 14), // up to two seconds
	})
	r.add(entries, seconds)
	return func(c store.Commit) {
		entries.Observe(float64(c.Entries))
		seconds.Observe(c.Took.Seconds())
	}
}

// CountRequests registers a counter of local API requests, and returns the function that updates
// it.
func (r *Registry) CountRequests() func(route string, status int) {
	if r == nil {
		return nil
	}
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "pyvnode_api_requests_total",
		Help: "Completed local API requests, by route and status.",
	}, []string{"route", "status"})
	r.add(requests)
	return func(route string, status int) { requests.WithLabelValues(route, strconv.Itoa(status)).Inc() }
}

// CountStatements registers a counter of card statements, and returns the function that updates it.
func (r *Registry) CountStatements() func(refused string, stored bool) {
	if r == nil {
		return nil
	}
	statements := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "pyvnode_cast_statements_total",
		Help: "Card statements sent to this node, by outcome: stored, held (a duplicate), or the reason for rejection.",
	}, []string{"outcome"})
	r.add(statements)
	for _, outcome := range []string{"stored", "held"} {
		statements.WithLabelValues(outcome) // export the series before the first statement
	}
	return func(refused string, stored bool) {
		outcome := "held"
		switch {
		case refused != "":
			outcome = refused
		case stored:
			outcome = "stored"
		}
		statements.WithLabelValues(outcome).Inc()
	}
}
