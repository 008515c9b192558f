package metrics

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/core/health"
)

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

// diskCollector exports database metrics to Prometheus.
type diskCollector struct{ store *store.Store }

var diskMetrics = []struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*pebbledb.Stats) float64
}{
	{diskDesc("disk_bytes", "Size of the database on disk."), prometheus.GaugeValue, func(s *pebbledb.Stats) float64 { return float64(s.Size) }},
	{diskDesc("wal_bytes", "Size of the write-ahead log, included in the size on disk."), prometheus.GaugeValue, func(s *pebbledb.Stats) float64 { return float64(s.WALSize) }},
	{diskDesc("compactions_total", "Completed compactions."), prometheus.CounterValue, func(s *pebbledb.Stats) float64 { return float64(s.Compactions) }},
	{diskDesc("compaction_debt_bytes", "Estimated bytes that compactions still have to rewrite."), prometheus.GaugeValue, func(s *pebbledb.Stats) float64 { return float64(s.CompactionDebt) }},
	{diskDesc("read_amplification", "Number of places that a key lookup may have to search."), prometheus.GaugeValue, func(s *pebbledb.Stats) float64 { return float64(s.ReadAmplification) }},
	{diskDesc("cache_bytes", "Size of the block cache."), prometheus.GaugeValue, func(s *pebbledb.Stats) float64 { return float64(s.CacheSize) }},
	{diskDesc("cache_hits_total", "Block cache hits."), prometheus.CounterValue, func(s *pebbledb.Stats) float64 { return float64(s.CacheHits) }},
	{diskDesc("cache_misses_total", "Block cache misses."), prometheus.CounterValue, func(s *pebbledb.Stats) float64 { return float64(s.CacheMisses) }},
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

// vouchingCollector exports confirmation metrics to Prometheus.
type vouchingCollector struct {
	live  *livecount.Ledger
	after time.Duration
}

var (
	descBacked     = prometheus.NewDesc("pyvnode_ledger_backed_entries", "Undisputed entries that are backed, except witness entries.", nil, nil)
	descConfirmed  = prometheus.NewDesc("pyvnode_ledger_confirmed_entries", "Undisputed entries that are confirmed, except witness entries.", nil, nil)
	descSilent     = prometheus.NewDesc("pyvnode_ledger_silent_cosigners", "Cosigners that are overdue in vouching for entries.", nil, nil)
	descAlarms     = prometheus.NewDesc("pyvnode_ledger_alarms", "Forked logs with both branches backed: more cosigners are Byzantine than the network tolerates.", nil, nil)
	descConfirmAge = prometheus.NewDesc("pyvnode_ledger_confirmed_age_seconds",
		"Time since the confirmed part of a named origin's log last grew, or since the node started if it has not.", []string{"origin"}, nil)
)

// Describe implements [prometheus.Collector].
func (c vouchingCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descBacked, descConfirmed, descSilent, descAlarms, descConfirmAge} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (c vouchingCollector) Collect(to chan<- prometheus.Metric) {
	now := time.Now()
	v := health.VouchedIn(c.live, now, c.after)
	if v == nil || v.Counting { // a gap in a series is better than a false zero
		return
	}
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(descBacked, float64(v.Events.Backed))
	gauge(descConfirmed, float64(v.Events.Confirmed))
	gauge(descSilent, float64(len(v.Silent)))
	gauge(descAlarms, float64(len(v.Alarms)))
	for _, o := range c.live.Rules().Named() {
		if at := c.live.Confirmed(o); !at.IsZero() {
			gauge(descConfirmAge, now.Sub(at).Seconds(), o.String())
		}
	}
}
